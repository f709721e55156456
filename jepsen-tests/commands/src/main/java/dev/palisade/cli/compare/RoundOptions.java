package dev.palisade.cli.compare;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all commands that measure systems in turns, and what they do with the results. */
final class RoundOptions {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "How often each system is measured (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description =
          "Write ${COMMAND-NAME}.md, ${COMMAND-NAME}.json and ${COMMAND-NAME}.svg into this folder.")
  private @Nullable String out;

  @Option(names = "--json", description = "The same as -o json.")
  private boolean json;

  private @Nullable Path folder;

  int rounds() {
    return rounds;
  }

  boolean wantsJson(GlobalOptions options) {
    return json || options.wantsJson();
  }

  /** Runs before the first measurement, so that a bad path does not waste an hour. */
  void prepare(GlobalOptions options) throws IOException {
    OptionRange.check("--rounds", rounds, 1, 1_000);
    if (out == null) {
      return;
    }
    folder = options.environment().path(out);
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw Reasons.whileTrying("cannot create the folder " + folder + " of --out", e);
    }
  }

  /** Writes the three files of {@code --out}, if that was given. */
  void write(GlobalOptions options, String name, String markdown, Json results, String svg)
      throws IOException {
    if (folder == null) {
      return;
    }
    try {
      Files.writeString(folder.resolve(name + ".md"), markdown);
      Files.writeString(folder.resolve(name + ".json"), results + "\n");
      Files.writeString(folder.resolve(name + ".svg"), svg);
    } catch (IOException e) {
      throw Reasons.whileTrying("cannot write the comparison into " + folder, e);
    }
    options.note("written: %1$s.md, %1$s.json and %1$s.svg in %2$s".formatted(name, folder));
  }
}
