package dev.palisade.cli;

import dev.palisade.cli.base.Logging;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.ProcessMemory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * This process as the host of one node: its memory, its log, its signals and its service manager.
 */
final class NodeProcess {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long LONGEST_STOP_SECONDS = 60;
  private static final int SIGNALLED = 128;

  private final ProcessMemory memory = ProcessMemory.ofThisJvm();
  private final ServiceNotice service;

  /** Create it before anything uses the network. */
  NodeProcess(Map<String, String> variables) {
    service = ServiceNotice.of(variables);
    NameCache.keepBriefly();
    memory.limitNetwork();
  }

  ProcessMemory memory() {
    return memory;
  }

  ServiceNotice service() {
    return service;
  }

  /** Begins to log, first of all these warnings and those about the settings. */
  void begin(ServerConfig config, List<String> warnings) {
    Logging.forServer(config.logs());
    Stream.concat(warnings.stream(), config.warnings().stream())
        .forEach(each -> LOG.warn("check the settings: {}", each));
    LOG.info("memory plan: {}", config.memory().summary());
    config.memory().warnings().forEach(each -> LOG.warn("the memory plan does not fit: {}", each));
    surviveHangUp();
  }

  /** Starts a node that stops gracefully when the process exits. */
  NodeSupervisor start(ServerConfig config) throws IOException {
    NodeSupervisor node = new NodeSupervisor(config, new NodeHalt());
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  service.send("STOPPING=1");
                  node.stop();
                },
                "stop"));
    node.start();
    if (config.failures().stopWaitSeconds() > 0) {
      delayTheStop(node);
    }
    return node;
  }

  /** The node waits before the JVM begins to exit, whose other hooks would close its logs. */
  private static void delayTheStop(NodeSupervisor node) {
    CompletableFuture<SignalHandler> usual = new CompletableFuture<>();
    usual.complete(
        Signal.handle(
            new Signal("TERM"),
            signal -> {
              try {
                node.awaitBeingSpared();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } finally {
                // The supervisor allows a long wait, so it would not kill a hung stop soon.
                CompletableFuture.delayedExecutor(LONGEST_STOP_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> Runtime.getRuntime().halt(SIGNALLED + signal.getNumber()));
                usual.join().handle(signal);
              }
            }));
  }

  /** Tools that renew certificates send SIGHUP, at which a JVM would exit. */
  private static void surviveHangUp() {
    Signal.handle(
        new Signal("HUP"),
        _ ->
            LOG.info(
                "got SIGHUP; changed certificates take effect within 2 s, other settings at the next start"));
  }
}
