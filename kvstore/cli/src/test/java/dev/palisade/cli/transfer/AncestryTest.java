package dev.palisade.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.Bytes;
import dev.palisade.client.Hlc;
import dev.palisade.client.KeyValue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the keys show of a copy, in a cluster without terms whose history is gone. */
class AncestryTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "unchanged, b, 3, 5, 2, 50, true",
    "changed since, b, 3, 11, 3, 110, true",
    "created again since, b, 11, 11, 1, 110, true",
    "new, c, 11, 11, 1, 110, true",
    "old and not in the past, c, 9, 11, 2, 110, false",
    "written at another time, b, 3, 5, 2, 51, false",
    "created by another revision, b, 4, 11, 3, 110, false",
    "without a write of the past, b, 3, 11, 2, 110, false"
  })
  void aKeyMustFollowFromThePastAtRevision10(
      String what,
      String key,
      long created,
      long changed,
      long version,
      long hlc,
      boolean follows) {
    List<KeyValue> past = List.of(pair("a", 2, 2, 1, 20), pair("b", 3, 5, 2, 50));
    List<KeyValue> present = List.of(pair(key, created, changed, version, hlc));

    assertThat(Ancestry.keyWithAnotherPast(past.iterator(), 10, present.iterator()).isEmpty())
        .as(what)
        .isEqualTo(follows);
  }

  private static KeyValue pair(String key, long created, long changed, long version, long hlc) {
    return new KeyValue(
        Bytes.of(key), Bytes.of("value"), created, changed, version, new Hlc(hlc), 0);
  }
}
