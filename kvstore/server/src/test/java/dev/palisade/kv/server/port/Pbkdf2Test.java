package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class Pbkdf2Test {
  @Test
  void itGivesTheHashesOfTheJdkWhichClientsStore() throws Exception {
    SecretKeyFactory jdk = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512");
    List<String> passwords =
        List.of(
            "",
            "a\0",
            "sésame 🔑",
            "half \ud83d",
            "x".repeat(127),
            "x".repeat(128),
            "x".repeat(129),
            "é".repeat(500));
    for (String password : passwords) {
      for (int iterations : new int[] {1, 2, 50}) {
        byte[] salt = "0123456789abcdef".repeat(iterations).getBytes(StandardCharsets.UTF_8);
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, 512);

        assertThat(Pbkdf2.hash(password, salt, iterations))
            .as("'%s', %d iterations", password, iterations)
            .isEqualTo(jdk.generateSecret(spec).getEncoded());
      }
    }
  }
}
