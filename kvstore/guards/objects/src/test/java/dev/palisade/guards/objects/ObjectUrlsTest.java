package dev.palisade.guards.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ObjectUrlsTest {
  private static final URI BUCKET = URI.create("http://127.0.0.1/bucket/");

  private final Logger log = Logger.getLogger(HttpObjectStore.class.getName());
  private final List<String> warnings = new ArrayList<>();
  private final ObjectUrls unstated = new ObjectUrls(BUCKET, null);
  private final ObjectUrls literal = new ObjectUrls(BUCKET, "literal");
  private final ObjectUrls encoded = new ObjectUrls(BUCKET, "encoded");

  @BeforeEach
  void collectWarnings() {
    log.setFilter(record -> !warnings.add(record.getMessage()));
  }

  @AfterEach
  void printWarningsAgain() {
    log.setFilter(null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"q1%20report.txt", "a%2Fb", "a+b", "e\u0301"})
  void aKeyWithTwoMeaningsWarnsOnceUnlessItsFormIsStated(String key) {
    assertThat(encoded.of(key)).hasToString(BUCKET + key);
    assertThat(literal.of(key)).hasPath("/bucket/" + key).isNotEqualTo(encoded.of(key));
    assertThat(warnings).isEmpty();
    assertThat(List.of(unstated.of(key), unstated.of(key))).containsOnly(literal.of(key));
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains(key, "-Dpalisade.objects.keys=encoded");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/b.txt", "100%", "a b%20c", "order#1", "é", "day=1/a,b"})
  void aKeyWithOneMeaningDoesNotWarn(String key) {
    assertThat(unstated.of(key)).hasPath("/bucket/" + key);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a//b", "./a/b", "a/./b", "/bucket/a/b", "http://127.0.0.1/bucket/a/b"})
  void anUntidyPathOverwritesNoOtherObjectUnlessKeysAreEncoded(String key) {
    assertThat(encoded.of(key)).hasToString(BUCKET + "a/b");
    assertThatIllegalArgumentException().isThrownBy(() -> unstated.of(key));
    assertThatIllegalArgumentException().isThrownBy(() -> literal.of(key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/../b", "a/", "/bucket/a//b", "./a%5Cb"})
  void aPathThatIsSafeOnlyForSomeProgramsNeedsTheSwitch(String key) {
    assertThat(encoded.of(key)).isEqualTo(BUCKET.resolve(key));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> unstated.of(key))
        .withMessageContaining("-Dpalisade.objects.keys=encoded");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".",
        "./%2F",
        "../x",
        "/x",
        "/bucket/../x",
        "//127.0.0.1:1/bucket/x",
        "./%2E%2E/x",
        "./..%2Fx",
        "./..%5Cx",
        "./order#1",
        "./order?1",
        "./a\uD800"
      })
  void inNoFormDoesAKeyLeaveTheBucketOrLoseItsEnd(String key) {
    for (ObjectUrls urls : List.of(unstated, literal, encoded)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> urls.of(key))
          .withMessageStartingWith("invalid object key");
    }
  }

  @Test
  void aMisspelledFormIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ObjectUrls(BUCKET, "true"))
        .withMessageContaining("expected literal or encoded");
  }
}
