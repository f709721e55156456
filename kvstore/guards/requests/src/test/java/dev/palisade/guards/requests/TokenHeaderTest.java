package dev.palisade.guards.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.FenceToken;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenHeaderTest {
  private static final String FENCE = "locks/a+b:c";

  @ParameterizedTest
  @ValueSource(strings = {"locks/a+b:c:7", "locks%2Fa%2Bb%3Ac#7", "locks%2Fa%2Bb%3Ac:7"})
  void itTakesItsOwnFormAndThatOfTheCommand(String header) {
    assertThat(TokenHeader.decode(header, FENCE)).isEqualTo(new FenceToken(FENCE, 7));
  }

  @ParameterizedTest
  @ValueSource(strings = {"other:7", "locks/a+b:c:", "locks/a+b:c:0", "%:7", "locks/a+b:c"})
  void anythingElseIsNoToken(String header) {
    assertThat(TokenHeader.decode(header, FENCE)).isNull();
  }
}
