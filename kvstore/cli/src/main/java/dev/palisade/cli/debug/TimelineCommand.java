package dev.palisade.cli.debug;

import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Draws the events of a debug bundle. */
@Command(
    name = "timeline",
    description = {
      "Draw what happened on all nodes on one time axis, from a file of 'palisade debug bundle'.",
      "",
      "It shows who led, verdicts of the failure detectors, unusual figures, warnings, refused"
          + " calls, and slow calls with their slowest stage. If the clock of a node was wrong, its"
          + " times are corrected by the clock of the machine that collected the file."
    })
final class TimelineCommand implements Callable<Integer> {
  private static final int USUAL_COLUMNS = 100;

  private final GlobalOptions options;

  @Parameters(paramLabel = "FILE", description = "The bundle.")
  private String file = "";

  @Option(
      names = "--last",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Show only this much of the end, for example 10m. Default: everything.")
  private @Nullable Duration last;

  @Option(
      names = "--html",
      paramLabel = "PAGE",
      description = "Write a page for a browser instead, which needs no other file.")
  private @Nullable String html;

  TimelineCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    Bundle bundle = Bundle.read(options.environment().path(file));
    Timeline timeline = Timeline.of(bundle, last == null ? Long.MAX_VALUE : last.toMillis());
    if (html != null) {
      Path page = options.environment().path(html);
      Files.writeString(page, HtmlTimeline.draw(timeline));
      options.show(
          () -> Json.object().put("page", page.toString()), () -> "wrote %s%n".formatted(page));
      return ExitCode.OK;
    }
    int columns = options.environment().terminalColumns();
    options.show(
        () -> json(timeline),
        () -> TextTimeline.draw(timeline, columns == 0 ? USUAL_COLUMNS : columns));
    return ExitCode.OK;
  }

  private static Json json(Timeline timeline) {
    return Json.object()
        .put("silent", timeline.silent())
        .put(
            "events",
            timeline.shown().stream()
                .map(
                    each ->
                        Json.object()
                            .put("at_millis", each.atMillis())
                            .put("node", each.node())
                            .put("kind", each.kind().label())
                            .put("text", each.text()))
                .toList());
  }
}
