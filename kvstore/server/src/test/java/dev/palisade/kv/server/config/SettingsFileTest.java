package dev.palisade.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings as people write them. The lines under test begin on line 4. */
class SettingsFileTest {
  private static final String FIRST = "node-id=1\ncluster-id=7\nmembers=1=a:1,a:2\n";

  @TempDir Path home;

  @Test
  void commentsAndQuotesAreNoPartOfAFolder() throws IOException {
    for (String line :
        List.of(
            "data=/srv/p # the \"fast\" disk, once C:\\users",
            "data=/srv/p\t#fast",
            "data=/srv/p ; fast",
            "data = \"/srv/p\"  # it's fast",
            "data: '/srv/p'",
            "data \"/srv/p\"",
            "data=\u00a0/srv/p\u00a0",
            "data=/srv/\\\n   p",
            "; old\n! older \\\ndata=/srv/p\ndata=\"/srv/p\"")) {
      assertThat(load(line).data()).as(line).hasToString("/srv/p");
    }
    assertThat(load("data=d\ntls= # none").security().clientTls().map(TlsFiles::folder)).isEmpty();
  }

  @Test
  void aFolderMayHaveSuchCharactersInItsName() throws IOException {
    assertThat(load("data=/srv/p#1").data()).hasToString("/srv/p#1");
    assertThat(load("data=\"/srv/p #1\" # fast").data()).hasToString("/srv/p #1");
    assertThat(load("data=/srv/p \\#1").data()).hasToString("/srv/p #1");
    assertThat(load("data=/srv/ann's # it's fast").data()).hasToString("/srv/ann's");
    assertThat(load("data=/srv/a\\u0020~").data()).hasToString("/srv/a ~");
  }

  @Test
  void aTildeIsTheHomeFolderInEverySource() throws IOException {
    ServerConfig config = load("data=\"~/d\"\ntls=~/t\nfence-command=~/off ~/x");
    assertThat(config.data()).isEqualTo(home.resolve("d"));
    assertThat(config.security().clientTls().map(TlsFiles::folder)).contains(home.resolve("t"));
    assertThat(config.shown()).contains("fence-command=" + home.resolve("off") + " ");
    assertThat(load(Map.of("data", "~/f"), FIRST.getBytes(StandardCharsets.UTF_8)).data())
        .isEqualTo(home.resolve("f"));
  }

  @Test
  void aNodeDoesNotStartEmptyBesideALogUnderTheLiteralName() throws IOException {
    Path literal = home.resolve("d # fast");
    Files.createDirectories(literal.resolve("log"));
    Files.createDirectories(home.resolve("d"));
    assertRefused("data=" + literal, "line 4", "'" + literal + "' holds a log");
    assertThat(load("data=\"" + literal + "\"").data()).isEqualTo(literal);
    Path variable = Files.createDirectory(home.resolve("${NODE}"));
    assertThat(load("data=" + variable).data()).isEqualTo(variable);
  }

  @Test
  void theArgumentsOfACommandStayAsTheyAre() throws IOException {
    for (String command :
        List.of("notify #ops a#b ; // x", "off {\"a\":1} \"b\"", "ssh pdu 'off # now'")) {
      assertThat(commandOf(command)).isEqualTo(command);
      assertThat(commandOf(command + "  # the switch")).isEqualTo(command);
    }
    assertThat(commandOf("\"off --now\"")).isEqualTo("off --now");
    assertThat(commandOf("off \\# now")).isEqualTo("off # now");
  }

  @Test
  void aLaterLineOverridesAnEarlierOneWithAWarning() throws IOException {
    ServerConfig config = load("data=a\n\ndata=b");
    assertThat(config.data()).hasToString("b");
    assertThat(config.warnings())
        .singleElement()
        .asString()
        .contains("data (file ", "line 6) overrides another value on line 4");
    assertThat(load("data=a\ndata='a' # again").warnings()).isEmpty();
    assertThat(load("data=d\nlog-level='warn\nlog-level=debug").logs().level()).isEqualTo("debug");
  }

  @Test
  void anEmptyDataFolderGetsAWarning() throws IOException {
    assertThat(load("data=").warnings())
        .singleElement()
        .asString()
        .contains("line 4) is empty", "current folder");
  }

  @Test
  void aCommentAfterACommandGetsNoWarning() throws IOException {
    for (String clear :
        List.of("off # 3", "off \\# 3", "off #3", "'off 3' # the switch", " # none")) {
      assertThat(load("data=d # fast\nfence-command=" + clear).warnings()).as(clear).isEmpty();
    }
  }

  @Test
  void aCommandThatContinuesAfterALoneHashKeepsAllItsArguments() throws IOException {
    ServerConfig config = load("data=d\nfence-command=off # 3 \\\n  --now");
    assertThat(config.failures().fenceCommand()).containsExactly("off", "#", "3", "--now");
    assertThat(config.warnings()).singleElement().asString().contains("are arguments");
  }

  @Test
  void membersMayHaveSpacesAndSeveralLines() throws IOException {
    String text =
        "node-id=1 # me\ncluster-id='7'\ndata=d\n"
            + "members=1 = a:1 , a:2 ; \\\n  2=b:1, b:2; # two\n";
    assertThat(load(Map.of(), text.getBytes(StandardCharsets.UTF_8)).cluster().members())
        .isEqualTo(MemberEndpoints.parseAll("1=a:1,a:2;2=b:1,b:2"));
  }

  @Test
  void whatIsUnclearIsRefusedWithItsLine() throws IOException {
    for (String folder : List.of("$HOME/d", "/srv/${NODE}", "~ann/d", "/d\"", "“/d”")) {
      assertRefused("data=" + folder, "line 4", "write the full path");
    }
    assertRefused("data=\"/d", "line 4: the quotes");
    assertRefused("data= # later", "line 4", "names no folder");
    assertRefused("data=d # on C:\\\ntls=t", "line 4: a backslash continues a comment");
    assertRefused("data=d\nfence-command=\"/my tools/off\" now", "line 5: the quotes");
    Path program = Files.createFile(home.resolve("power off"));
    assertRefused("data=d\nfence-command='" + program + "'", "line 5", "a space in its path");
    assertRefused("data=d\nheartbeat-millis=60ms", "line 5", "is not a whole number");
    assertRefused("[node]", "line 4: [node] is not a setting");
    assertRefused("data=C:\\users", "line 4: ");
  }

  @Test
  void aFileIsInUtf8OrUtf16() throws IOException {
    String text = (FIRST + "# é\ndata=d\n").replace("\n", "\r\n");
    for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      assertThatThrownBy(() -> load(Map.of(), text.getBytes(charset)))
          .hasMessageContaining("save the file as UTF-8");
      assertThat(load(Map.of(), ("\ufeff" + text).getBytes(charset)).data()).hasToString("d");
    }
    assertThatThrownBy(() -> load(Map.of(), text.getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("save the file as UTF-8");
    assertThatThrownBy(() -> load(Map.of(), text.getBytes(StandardCharsets.UTF_32LE)))
        .hasMessageContaining("save the file as UTF-8");
  }

  private String commandOf(String value) throws IOException {
    return String.join(" ", load("data=d\nfence-command=" + value).failures().fenceCommand());
  }

  private void assertRefused(String lines, String... expected) {
    assertThatThrownBy(() -> load(lines)).as(lines).hasMessageContainingAll(expected);
  }

  private ServerConfig load(String lines) throws IOException {
    return load(Map.of(), (FIRST + lines).getBytes(StandardCharsets.UTF_8));
  }

  private ServerConfig load(Map<String, String> flags, byte[] content) throws IOException {
    Path file = Files.write(home.resolve("palisade.conf"), content);
    return ServerConfig.load(flags, Map.of("HOME", home.toString()), Optional.of(file));
  }
}
