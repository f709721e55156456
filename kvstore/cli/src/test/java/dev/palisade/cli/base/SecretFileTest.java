package dev.palisade.cli.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretFileTest {
  @Test
  void encodingMarkAndLineEndsAreNoPartOfASecret() throws IOException {
    for (Charset charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      String plain = charset.equals(StandardCharsets.UTF_8) ? "" : "\ufeff";
      for (String before : List.of(plain, "\ufeff", "\ufeff\r\n")) {
        for (String after : List.of("", "\n", "\r", "\r\n \r\n")) {
          assertThat(lines((before + "'sé #c' " + after).getBytes(charset)))
              .containsExactly("'sé #c' ");
        }
      }
    }
  }

  @Test
  void whatCannotBeASecretIsRefusedWithoutShowingIt() {
    assertThatThrownBy(() -> lines("planté".getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessage(
            "password: it is neither UTF-8 nor UTF-16 with a byte order mark; save the file as UTF-8");
    assertThatThrownBy(() -> lines("plant".getBytes(StandardCharsets.UTF_16LE)))
        .hasMessageContaining("save the file as UTF-8");
    assertThatThrownBy(() -> lines(new byte[2 << 20])).hasMessageContaining("larger than 1 MiB");
  }

  private static List<String> lines(byte[] bytes) throws IOException {
    return SecretFile.lines(new ByteArrayInputStream(bytes), "password");
  }
}
