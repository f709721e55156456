package dev.palisade.system.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.LogEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every warning and error of a node has an id, which the documentation explains. */
class LogEventsTest {
  private static final List<String> OF_NODES =
      List.of(
          "raft/tls/src/main",
          "raft/node/src/main",
          "kvstore/http/src/main",
          "kvstore/console/src/main",
          "kvstore/etcd/src/main",
          "kvstore/backup/src/main",
          "kvstore/rocks/src/main",
          "kvstore/migration/src/main",
          "kvstore/server/src/main",
          "kvstore/cli/src/main");

  private static final Pattern CALL = Pattern.compile("LOG\\s*\\.(?:warn|error)\\(");
  private static final Pattern FLUENT =
      Pattern.compile("LOG\\s*\\.at(?:Warn|Error)\\(\\)[^;]*?\\.log\\(");

  /** A message of java.util.logging, in which the placeholders have numbers. */
  private static final Pattern OF_LIBRARIES = Pattern.compile("Level\\.WARNING,");

  private static final Pattern LITERALS =
      Pattern.compile("\\s*((?:\"(?:[^\"\\\\]|\\\\.)*\"\\s*\\+?\\s*)+)");
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"");

  @Test
  void everyWarningAndErrorInTheSourcesHasAnId() throws IOException {
    List<String> known = LogEvent.all().stream().map(LogEvent::message).toList();
    List<String> logged = new ArrayList<>();
    for (String folder : OF_NODES) {
      try (Stream<Path> files = Files.walk(Repository.root().resolve(folder))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          logged.addAll(messages(Files.readString(file)));
        }
      }
    }
    assertThat(logged).hasSizeGreaterThan(30);
    assertThat(known)
        .as("events.txt: give a new message an id; change the text of one that was reworded")
        .containsAll(logged);
  }

  @Test
  void everyIdIsUsedOnce() {
    assertThat(LogEvent.all()).extracting(LogEvent::id).doesNotHaveDuplicates();
    assertThat(LogEvent.all()).extracting(LogEvent::message).doesNotHaveDuplicates();
    assertThat(LogEvent.all()).allSatisfy(event -> assertThat(event.id()).matches("P[1-9]\\d{3}"));
  }

  @Test
  void everyEventIsInTheDocumentation() throws IOException {
    Path file = Repository.root().resolve("docs/reference/events.md");
    String now = Files.readString(file);
    String introduction = now.substring(0, now.indexOf("| id |"));
    String expected =
        introduction
            + "| id | message | why it happens | what to do |\n|---|---|---|---|\n"
            + LogEvent.all().stream().map(LogEventsTest::row).collect(Collectors.joining());
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file))
        .as("docs/reference/events.md; write it again with -Ddocs.update=true")
        .isEqualTo(expected);
  }

  @Test
  void anEventIsExplained(@TempDir Path folder) {
    assertThat(Run.in(folder).palisade("explain", "p1002").out())
        .startsWith("P1002: the log is damaged")
        .contains("What to do: Nothing now");
    assertThat(Run.in(folder).palisade("explain", "P9999").err()).contains("no event 'P9999'");
  }

  private static String row(LogEvent event) {
    return "| %s | %s | %s | %s |\n"
        .formatted(event.id(), event.message().replace("{}", "…"), event.cause(), event.remedy());
  }

  private static List<String> messages(String source) {
    List<String> messages = new ArrayList<>();
    for (Pattern call : List.of(CALL, FLUENT, OF_LIBRARIES)) {
      Matcher begins = call.matcher(source);
      while (begins.find()) {
        Matcher text = LITERALS.matcher(source).region(begins.end(), source.length());
        if (text.lookingAt()) {
          messages.add(
              LITERAL
                  .matcher(text.group(1))
                  .results()
                  .map(part -> part.group(1))
                  .collect(Collectors.joining())
                  .replaceAll("\\{\\d}", "{}"));
        }
      }
    }
    return messages;
  }
}
