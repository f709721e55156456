package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class DocsTest {
  private static final Pattern REGION =
      Pattern.compile("    // begin\n(.*?)    // end\n", Pattern.DOTALL);
  private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  /** What stands between the marks in the source of this class. */
  private static List<String> examples(Class<?> type) throws IOException {
    Path source = Path.of("src/test/java/dev/palisade/client", type.getSimpleName() + ".java");
    List<String> regions =
        REGION
            .matcher(Files.readString(source))
            .results()
            .map(region -> region.group(1).replaceAll("(?m)^    ", ""))
            .toList();
    assertThat(regions).as("regions in " + source).isNotEmpty();
    return regions;
  }

  private static List<String> javaBlocks(String document) throws IOException {
    Path path = Path.of("../..", document);
    return JAVA_BLOCK
        .matcher(Files.readString(path))
        .results()
        .map((MatchResult block) -> block.group(1))
        .toList();
  }

  @Test
  void theDocumentationShowsTheExamplesThatAreCompiled() throws IOException {
    assertThat(javaBlocks("docs/build/client.md").subList(0, 1))
        .isEqualTo(examples(ClientExample.class));
  }

  @Test
  void thePagesOnLocksAndFencesShowExamplesThatAreCompiled() throws IOException {
    List<String> shown = new ArrayList<>(javaBlocks("docs/build/locks.md"));
    shown.addAll(javaBlocks("docs/build/fences.md"));
    assertThat(shown).containsExactlyInAnyOrderElementsOf(examples(OwnershipExample.class));
  }

  @Test
  void theExamplesOfOwnershipRun() {
    FakeLocks store = new FakeLocks(new FakeStore());
    try (FakeNode node = new FakeNode(store::apply);
        PalisadeClient client = PalisadeClient.builder().endpoints(node.endpoint()).build()) {
      OwnershipExample.run(client);
      await("nothing is left")
          .atMost(Duration.ofSeconds(30))
          .until(() -> store.leases() == 0 && store.places() == 0);
    }
  }

  @Test
  void theExampleOfTheClientRuns() {
    assertThat(printedBy(ClientExample::run)).containsExactly("100", "raised");
  }

  private static List<String> printedBy(Consumer<String> example) {
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    FakeStore store = new FakeStore();
    try (FakeNode node = FakeNode.leading(store)) {
      System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
      example.accept(node.endpoint());
    } finally {
      System.setOut(console);
    }
    assertThat(store.broken()).isEmpty();
    return printed.toString(StandardCharsets.UTF_8).lines().toList();
  }
}
