package dev.palisade.cli;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.ConsoleAddress;
import dev.palisade.cli.output.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Opens the console in a browser. */
@Command(
    name = "console",
    description = {
      "Open the console in a browser, and print its address.",
      "",
      "The console shows the whole cluster: who leads, replication, load, fences and refused writes,"
          + " keys, members, logs. It changes nothing. Every node serves it at its admin port, which"
          + " by default only its own machine reaches."
    })
final class ConsoleCommand implements Runnable {
  private final GlobalOptions options;

  @Option(names = "--print", description = "Only print the address.")
  private boolean isPrintedOnly;

  ConsoleCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    String address =
        Connection.call(options, client -> ConsoleAddress.find(client, options.endpoints()));
    boolean isOpened = !isPrintedOnly && ConsoleAddress.open(address, options.environment());
    options.show(
        () -> Json.object().put("address", address).put("opened", isOpened), () -> address + "\n");
  }
}
