package dev.palisade.system.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The mutants fit the sources and their tests exist; this does not run them. */
class RimMutantsTest {
  private static final Path ROOT = Path.of("../..");

  static List<RimMutant> all() throws IOException {
    return RimMutant.all();
  }

  @ParameterizedTest
  @MethodSource("all")
  void itFitsTheSourcesAndNamesATestThatIsThere(RimMutant each) throws IOException {
    Map<String, String> changed = each.sources(ROOT);
    assertThat(changed).isNotEmpty();
    for (Map.Entry<String, String> file : changed.entrySet()) {
      assertThat(Files.readString(ROOT.resolve(file.getKey()))).isNotEqualTo(file.getValue());
    }
    assertThat(each.mutant().mechanism()).endsWith(".");
    assertThat(Files.readString(each.testSource(ROOT))).contains("void " + each.method() + "(");
  }

  @Test
  void eachDescribesAMechanismOfItsOwn() throws IOException {
    assertThat(all())
        .extracting(each -> each.mutant().mechanism())
        .isNotEmpty()
        .doesNotHaveDuplicates()
        .allSatisfy(mechanism -> assertThat(mechanism).matches("[A-Z].* .*\\."));
  }
}
