package dev.palisade.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every decoder keeps its promises for the inputs that a fuzzer once found, and for changed ones.
 * More of the latter: {@code -Dfuzz.changes=1000000}, and others: {@code -Dfuzz.seed=2}.
 */
@Timeout(300)
class KeptInputsTest {
  private static final int CHANGES = Integer.getInteger("fuzz.changes", 1_000);
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final long MOST_BYTES_KEPT = 1 << 20;

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void everyExampleIsAccepted(Target target) throws IOException {
    assertThat(target.decoder().examples()).isNotEmpty();
    for (byte[] example : target.decoder().examples()) {
      assertThat(accepts(target, example)).as(Base64.getEncoder().encodeToString(example)).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void noKeptInputBreaksAPromise(Target target) throws IOException {
    for (byte[] input : Corpus.allOf(target)) {
      assertThatCode(() -> accepts(target, input)).doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void noChangedInputBreaksAPromise(Target target) throws IOException {
    List<byte[]> inputs = new ArrayList<>(target.decoder().examples());
    inputs.addAll(Corpus.allOf(target));
    // Most of what a fuzzer keeps is refused early, so every other change starts from an example.
    List<Mutations> sources =
        List.of(new Mutations(inputs, SEED), new Mutations(target.decoder().examples(), SEED));
    int accepted = 0;
    for (int i = 0; i < CHANGES; i++) {
      accepted += accepts(target, sources.get(i % 2).next()) ? 1 : 0;
    }
    assertThat(accepted).as("accepted inputs of %d", CHANGES).isBetween(1, CHANGES - 1);
  }

  @Test
  void theKeptInputsAreFewAndAllHaveATarget() throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Files.list(Path.of("corpus"))) {
      for (Path file : files.toList()) {
        assertThat(
                Arrays.stream(Target.values())
                    .flatMap(target -> Stream.of(Corpus.of(target), Corpus.findingsOf(target)))
                    .map(Corpus::file))
            .contains(file);
        bytes += Files.size(file);
      }
    }
    assertThat(bytes).isLessThan(MOST_BYTES_KEPT);
  }

  /** Names the input that breaks a promise; as a line in the corpus, it is tried by every build. */
  private static boolean accepts(Target target, byte[] input) {
    try {
      return target.accepts(input);
    } catch (IOException | RuntimeException | Error broken) {
      throw new AssertionError(
          "the decoder of target '%s' breaks a promise for this input (corpus/%s.txt): %s"
              .formatted(target.key(), target.key(), Base64.getEncoder().encodeToString(input)),
          broken);
    }
  }
}
