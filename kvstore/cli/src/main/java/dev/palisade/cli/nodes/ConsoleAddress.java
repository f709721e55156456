package dev.palisade.cli.nodes;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Finds a node's console, and opens it in a browser. */
public final class ConsoleAddress {
  private ConsoleAddress() {}

  /**
   * The address of the console at one of these nodes, with a key if it needs one. Prefers a node
   * that this machine reaches, and then one that does not lead: if the leader ends, the console
   * continues.
   *
   * @throws CommandFailed if no node with a console answers
   */
  public static String find(PalisadeClient client, List<String> endpoints) {
    List<NodeView> views = NodeView.ask(client, endpoints);
    return views.stream()
        .filter(view -> view.status().flatMap(NodeStatus::adminEndpoint).isPresent())
        .min(Comparator.comparing(ConsoleAddress::isOutOfReach).thenComparing(NodeView::leads))
        .map(view -> client.nodes().console(view.endpoint()))
        .orElseThrow(
            () ->
                new CommandFailed(
                    ExitCode.UNHEALTHY,
                    NodeView.wrongPorts(views).orElseGet(() -> whyNone(views))));
  }

  private static String whyNone(List<NodeView> views) {
    return NodeView.statuses(views).findAny().isPresent()
        ? "no node with a console answers; nodes have one if admin-listen is set"
        : "no node answers: " + views.getFirst().endpoint() + ": " + views.getFirst().problem();
  }

  /** By default, a console listens on the loopback address of its node's machine. */
  private static boolean isOutOfReach(NodeView view) {
    try {
      InetAddress node = hostOf(view.endpoint());
      return hostOf(view.status().flatMap(NodeStatus::adminEndpoint).orElseThrow())
              .isLoopbackAddress()
          && !node.isLoopbackAddress()
          && NetworkInterface.getByInetAddress(node) == null;
    } catch (IOException unknownHost) {
      return true;
    }
  }

  private static InetAddress hostOf(String endpoint) throws IOException {
    return InetAddress.getByName(endpoint.substring(0, endpoint.lastIndexOf(':')));
  }

  /** Opens the address in the user's browser; returns false if there is no screen or browser. */
  public static boolean open(String address, CommandEnvironment environment) {
    boolean isMac = System.getProperty("os.name", "").toLowerCase(Locale.ROOT).startsWith("mac");
    boolean hasScreen =
        isMac
            || environment.variables().containsKey("DISPLAY")
            || environment.variables().containsKey("WAYLAND_DISPLAY");
    if (!hasScreen) {
      return false;
    }
    try {
      new ProcessBuilder(isMac ? "open" : "xdg-open", address)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
      return true;
    } catch (IOException noSuchProgram) {
      return false;
    }
  }
}
