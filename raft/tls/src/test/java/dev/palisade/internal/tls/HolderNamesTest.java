package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HolderNamesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CN=app,O=Example,C=DE|app",
        "O=Example+CN=app|app",
        "CN=last,CN=first|last",
        "O=x\\,CN\\=root|",
        "CN=a\\,b\\+$1|a,b+$1",
        "CN=root\\00x|root\0x",
        "CN=#020101|",
        "CN=Jörg|Jörg"
      })
  void theCommonNameIsFoundWhateverElseTheSubjectHolds(String subject, @Nullable String name) {
    assertThat(HolderNames.commonName(new X500Principal(subject)))
        .isEqualTo(Optional.ofNullable(name));
  }
}
