package dev.palisade.guards.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class LockNamesTest {
  @Test
  void aKeyNeedsATextThatAllInstancesShare() {
    assertThat(LockNames.textOf(List.of(7, "a"))).isEqualTo("[7, a]");
    assertThatThrownBy(() -> LockNames.textOf(new byte[] {7})).hasMessageContaining("type byte[]");
    assertThatThrownBy(() -> LockNames.textOf(new Object())).hasMessageContaining("toString");
  }

  @Test
  void aKeyThatFitsIsTheNameOfItsFence() {
    assertThat(LockNames.of("spring/", "k".repeat(249))).isEqualTo("spring/" + "k".repeat(249));
  }

  @Test
  void aLongerKeyEndsWithTheHashOfTheWholeName() {
    assertThat(LockNames.of("spring/", "k".repeat(250)))
        .isEqualTo(
            "spring/"
                + "k".repeat(184)
                + "#975ff344deb9a810bd4618fcc0e9ce72b049bbd66bb097889096d0aaf31492ba");
  }

  @Test
  void aKeyIsMeasuredInBytesAndCutBetweenCharacters() {
    assertThat(LockNames.of("spring/", "€".repeat(100))).matches("spring/€{61}#[0-9a-f]{64}");
  }

  @Test
  void aPrefixIsNeverCut() {
    assertThatThrownBy(() -> LockNames.of("p".repeat(192), "k".repeat(65)))
        .hasMessageContaining("use at most 191 bytes");
  }
}
