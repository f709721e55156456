package dev.palisade.kv.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LoginTokensTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
  private static final Login ANN = new Login("ann.b", "sésame: open");
  private static final Policy POLICY = policyOf(1, 1);

  /** Two principals that have the same credential. */
  private static Policy policyOf(long credential, int hashByte) {
    byte[] hash = new byte[64];
    Arrays.fill(hash, (byte) hashByte);
    Credential password = new Credential.Password(credential, 1, new byte[16], hash);
    TreeMap<String, Principal> principals = new TreeMap<>();
    for (String name : List.of("ann.b", "root")) {
      principals.put(name, new Principal(name, List.of(), List.of(password)));
    }
    return new Policy(true, new TreeMap<>(), principals);
  }

  private static String tokenOf(Login login) {
    return Objects.requireNonNull(LoginTokens.seal(login, POLICY, NOW.plusSeconds(300)));
  }

  @Test
  void everyNodeWithTheSameRolesOpensATokenUntilItExpires() {
    String token = tokenOf(ANN);
    Instant expiry = NOW.plusSeconds(300);

    assertThat(LoginTokens.open(token, policyOf(1, 1), expiry.minusSeconds(1))).isEqualTo(ANN);
    assertThat(LoginTokens.open(token, POLICY, expiry)).isNull();
  }

  @Test
  void aTokenDiesWithItsPasswordAndWithItsPrincipal() {
    String token = tokenOf(ANN);

    assertThat(LoginTokens.open(token, policyOf(1, 2), NOW)).isNull();
    assertThat(LoginTokens.open(token, policyOf(2, 1), NOW)).isNull();
    assertThat(LoginTokens.open(token, Policy.OPEN, NOW)).isNull();
    assertThat(LoginTokens.seal(ANN, Policy.OPEN, NOW)).isNull();
  }

  @Test
  void anAlteredOrShortenedTokenOpensNothing() {
    String token = tokenOf(ANN);
    String root = Base64.getUrlEncoder().encodeToString("root".getBytes(StandardCharsets.UTF_8));

    String renamed = "login." + root + token.substring(token.lastIndexOf('.'));
    assertThat(LoginTokens.open(renamed, POLICY, NOW)).isNull();
    for (int i = 0; i < token.length(); i++) {
      assertThat(LoginTokens.open(token.substring(0, i), POLICY, NOW)).isNull();
      // Base64 ignores the lowest bits of a last character, so this changes its highest one.
      char other =
          Character.isUpperCase(token.charAt(i)) || token.charAt(i) >= 'a' && token.charAt(i) <= 'f'
              ? 'z'
              : 'A';
      String altered = token.substring(0, i) + other + token.substring(i + 1);
      assertThat(LoginTokens.open(altered, POLICY, NOW)).as(altered).isNull();
    }
  }

  @Test
  void aTokenHidesTheLengthOfAUsualPasswordAndFitsIntoAHeader() {
    Login longest = new Login(ANN.name(), "x".repeat(LoginTokens.MOST_PASSWORD_BYTES));

    assertThat(tokenOf(new Login(ANN.name(), ""))).hasSameSizeAs(tokenOf(ANN));
    assertThat(tokenOf(longest)).hasSizeLessThan(2_048).matches("[A-Za-z0-9._-]+");
    assertThat(LoginTokens.open(tokenOf(longest), POLICY, NOW)).isEqualTo(longest);
  }
}
