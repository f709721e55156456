package dev.palisade.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ValueDiffTest {
  private static final int SEEDS = Boolean.getBoolean("tests.full") ? 300 : 75;

  @Test
  void jsonOnOneLineDiffersByMember() {
    String json = "{\"a\":\"x,\\\"{\",\"spec\":{\"replicas\":3,\"ports\":[]},\"z\":1}";

    assertThat(diff(json, json.replace("3", "0")).lines())
        .containsExactly(
            "…",
            "    \"a\":\"x,\\\"{\",",
            "    \"spec\":{",
            "-     \"replicas\":3,",
            "+     \"replicas\":0,",
            "      \"ports\":[]",
            "    },",
            "…");
  }

  @Test
  void protobufDiffersByString() {
    String pod = "k8s\0\n\3Pod\22\12nginx:1.27\32\7Running";

    assertThat(changed(diff(pod, pod.replace("27", "28"))))
        .containsExactly("- \\x12\\x0anginx:1.27", "+ \\x12\\x0anginx:1.28");
  }

  @Test
  void whatCannotBeSeenIsEscaped() {
    assertThat(diff("on", "on\n").lines()).containsExactly("- on", "+ on\\x0a");
    assertThat(diff("", "é\033[2J\r" + Character.toString(0x202e)).lines())
        .containsExactly("+ é\\x1b[2J\\x0d\\xe2\\x80\\xae");
  }

  @Test
  void aSmallChangeDeepInALargeValueIsFound() {
    String half = "€".repeat(200_000);

    ValueDiff diff = diff(half + "old" + half, half + "newer" + half);

    assertThat(diff.isCut()).isFalse();
    assertThat(String.join("|", diff.lines())).matches("…\\|- €+old€+\\|\\+ €+newer€+\\|…");
  }

  @Test
  void aComparisonThatStopsEarlySaysSoAndInventsNothing() {
    String lines = IntStream.range(0, 50_000).mapToObj(i -> i + "\n").collect(Collectors.joining());

    ValueDiff diff = diff(lines, "first\n" + lines + "last\n");

    assertThat(changed(diff)).containsExactly("+ first");
    assertThat(diff.isCut()).isTrue();
  }

  @Test
  @Tag("long")
  void anyDifferenceShowsInFewPrintableLines() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      String alphabet = List.of("a\n", "{}[],\"\\1", "abc\0\n", "€é\033", "\n").get(seed % 5);
      String before = "[" + text(random, alphabet) + "]";
      int from = random.nextInt(before.length());
      String after =
          before.substring(0, from)
              + "X"
              + text(random, alphabet)
              + before.substring(random.nextInt(from, before.length()));

      ValueDiff diff = diff(before, after);

      assertThat(changed(diff)).as("seed %d", seed).isNotEmpty();
      assertThat(diff.lines())
          .as("seed %d", seed)
          .hasSizeLessThan(110)
          .allMatch(line -> line.matches("\\P{C}{1,700}"));
    }
  }

  private static String text(Random random, String alphabet) {
    StringBuilder text = new StringBuilder();
    random
        .ints(1L << random.nextInt(18), 0, alphabet.length())
        .forEach(at -> text.append(alphabet.charAt(at)));
    return text.toString();
  }

  private static List<String> changed(ValueDiff diff) {
    return diff.lines().stream().filter(line -> line.matches("[-+].*")).toList();
  }

  private static ValueDiff diff(String before, String after) {
    return ValueDiff.between(ByteString.copyFromUtf8(before), ByteString.copyFromUtf8(after));
  }
}
