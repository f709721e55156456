package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.internal.causal.Stamp;
import dev.palisade.sim.fault.Profile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The logical clocks in a trace respect happens-before, whatever the network does to messages. */
@Tag("slow")
class CausalTraceTest {
  private static final Pattern SENT =
      Pattern.compile(" *\\S+  (n\\d) → (n\\d) (\\w+)\\[term=(\\d+).*  L(\\d+) \\[(.*)]");

  private record Sent(
      String from, String to, String kind, long term, boolean isGranted, Stamp stamp) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyAnswerFollowsItsQuestionAndNoMessageFollowsALaterOne(long seed) {
    List<Sent> all = new ArrayList<>();
    Simulation.run(seed, Profile.NETWORK, line -> parse(line).ifPresent(all::add));
    Map<String, Stamp> firstQuestions = new TreeMap<>();
    Map<String, Stamp> lastOfNodes = new TreeMap<>();
    int answers = 0;
    for (Sent each : all) {
      firstQuestions.putIfAbsent(each.from + each.to + each.kind + each.term, each.stamp);
      Stamp question = firstQuestions.get(each.to + each.from + "Vote" + each.term);
      if (each.kind.equals("VoteReply") && each.isGranted) {
        assertThat(Objects.requireNonNull(question).happenedBefore(each.stamp))
            .as("%s", each)
            .isTrue();
        answers++;
      }
      lastOfNodes.forEach(
          (node, earlier) -> {
            boolean isCaused = earlier.happenedBefore(each.stamp);
            assertThat(each.stamp.happenedBefore(earlier)).isFalse();
            assertThat(isCaused || !node.equals(each.from)).isTrue();
            assertThat(!isCaused || earlier.lamport() < each.stamp.lamport()).isTrue();
          });
      lastOfNodes.put(each.from, each.stamp);
    }
    assertThat(answers).isPositive();
  }

  private static Optional<Sent> parse(String line) {
    Matcher sent = SENT.matcher(line);
    if (!sent.matches()) {
      return Optional.empty();
    }
    List<Long> vector = Stream.of(sent.group(6).split(", ")).map(Long::valueOf).toList();
    return Optional.of(
        new Sent(
            sent.group(1),
            sent.group(2),
            sent.group(3),
            Long.parseLong(sent.group(4)),
            line.contains("granted=true"),
            new Stamp(Long.parseLong(sent.group(5)), vector)));
  }
}
