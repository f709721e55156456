package dev.palisade.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuideTest {
  @ParameterizedTest
  @ValueSource(strings = {"Stock.java", "StockExampleIT.java", "LostLockExampleIT.java"})
  void theGuideShowsWhatRuns(String name) throws IOException {
    String source = Files.readString(Path.of("src/test/java/dev/palisade/test", name));
    String shown = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("// end\n"));
    assertThat(Files.readString(Path.of("../../docs/build/testing-your-application.md")))
        .contains("```java\n" + shown + "```");
  }
}
