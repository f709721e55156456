package dev.palisade.cli.sim;

import dev.palisade.sim.world.Pins;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that pins the settings of simulated nodes. */
final class PinOptions {
  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description =
          "Pin a setting that each seed would draw: pace-millis, max-election-timeout-millis,"
              + " keep-revisions, backup-backlog-bytes, or detectors (0 or 1). The word 'defaults'"
              + " pins all to the server's defaults. Separate several by commas; a later one wins.")
  private List<String> given = new ArrayList<>();

  Pins pins() {
    return Pins.parse(String.join(",", given));
  }
}
