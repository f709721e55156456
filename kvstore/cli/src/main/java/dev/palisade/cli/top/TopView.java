package dev.palisade.cli.top;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** A view of {@code palisade top}, which is refreshed: as a screen of text, or a line of JSON. */
abstract class TopView implements Callable<Integer> {
  /** Moves the cursor to the upper left corner, and clears the screen from there. */
  private static final String CLEAR = "\u001b[H\u001b[J";

  /** One refresh, in both forms. */
  record Screen(String text, Json json) {}

  final GlobalOptions options;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Time between two refreshes, for example 500ms. Default: 2s.")
  private Duration interval = Duration.ofSeconds(2);

  @Option(
      names = "--times",
      paramLabel = "N",
      description = "Exit after this many refreshes; 0 for no limit. Default: 0; for a key, 1.")
  private int times;

  @Spec private @Nullable CommandSpec spec;

  TopView(GlobalOptions options) {
    this(options, 0);
  }

  TopView(GlobalOptions options, int defaultTimes) {
    this.options = options;
    times = defaultTimes;
  }

  /** Runs once, first. Returns whether an interval must pass before there is something to show. */
  boolean prepare(PalisadeClient client) throws InterruptedException {
    return false;
  }

  abstract Screen look(PalisadeClient client) throws InterruptedException;

  @Override
  public Integer call() throws InterruptedException {
    // The options may also stand before the name of the view.
    if (spec != null && spec.parent().userObject() instanceof TopView parent) {
      ParseResult before = spec.parent().commandLine().getParseResult();
      times = before.hasMatchedOption("--times") ? parent.times : times;
      interval = before.hasMatchedOption("--interval") ? parent.interval : interval;
    }
    if (times < 0 || interval.toMillis() < 100) {
      throw new CommandFailed(
          ExitCode.USAGE, "--times must be at least 0, and --interval at least 100ms");
    }
    try (PalisadeClient client = Connection.open(options)) {
      boolean waitsFirst = prepare(client);
      boolean clears = options.environment().isTerminal() && times != 1 && !options.wantsJson();
      for (int shown = 0; times == 0 || shown < times; shown++) {
        if (shown > 0 || waitsFirst) {
          Thread.sleep(interval.toMillis());
        }
        Screen screen = look(client);
        options.environment().out().print(clears ? CLEAR : "");
        options.show(screen::json, screen::text);
        if (options.environment().out().checkError()) {
          break; // The reader has gone, as head does.
        }
      }
    }
    return ExitCode.OK;
  }
}
