package dev.palisade.cli.debug;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.Json;
import dev.palisade.client.DebugFiles;
import dev.palisade.client.NodeFailedException;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Collects the debug files of all nodes into one archive. */
@Command(
    name = "bundle",
    description = {
      "Collect diagnostic data from all nodes in one zip file.",
      "",
      "For each node that answers, the file contains its latest log lines and events, metrics,"
          + " status, settings without secrets, threads, and its flight recording, for 'jfr' and"
          + " JDK Mission Control. It contains the keys of slow and refused calls, but no values."
          + " With roles, this needs the verb admin.",
      "",
      "'palisade debug timeline' shows what happened."
    })
final class BundleCommand implements Callable<Integer> {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'palisade-debug-'yyyyMMdd'T'HHmmss'Z.zip'")
          .withZone(ZoneOffset.UTC);

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long PAUSE_MILLIS = 500;

  private final GlobalOptions options;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Where to write it. Default: palisade-debug-TIME.zip in the current folder.")
  private @Nullable String file;

  BundleCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Instant now = Instant.now();
    Path target = options.environment().path(file == null ? NAME.format(now) : file);
    if (Files.exists(target)) {
      throw new CommandFailed(
          ExitCode.USAGE, "the file " + target + " exists; name another one with --file");
    }
    List<Bundle.Part> parts;
    try (PalisadeClient client = Connection.open(options)) {
      parts = collect(client);
    }
    List<Bundle.Part> silent = parts.stream().filter(part -> part.files().isEmpty()).toList();
    if (silent.size() == parts.size()) {
      throw new CommandFailed(ExitCode.UNHEALTHY, "no node answered: " + problems(silent));
    }
    Bundle.write(target, now.toEpochMilli(), parts);
    report(target, parts, silent);
    return ExitCode.OK;
  }

  private void report(Path target, List<Bundle.Part> parts, List<Bundle.Part> silent)
      throws IOException {
    long bytes = Files.size(target);
    options.show(
        () ->
            Json.object()
                .put("file", target.toString())
                .put("bytes", bytes)
                .put("nodes", parts.stream().map(Bundle.Part::describe).toList()),
        () ->
            "wrote %s: %d of %d nodes, %,d bytes%n"
                .formatted(target, parts.size() - silent.size(), parts.size(), bytes));
    if (!silent.isEmpty()) {
      options.note("not in it: " + problems(silent));
    }
  }

  private static String problems(List<Bundle.Part> silent) {
    return silent.stream()
        .map(part -> part.endpoint() + " (" + part.problem() + ")")
        .collect(Collectors.joining(", "));
  }

  private List<Bundle.Part> collect(PalisadeClient client) throws InterruptedException {
    List<Bundle.Part> parts = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Bundle.Part>> calls = new ArrayList<>();
      endpoints(client).forEach(endpoint -> calls.add(() -> ask(client, endpoint)));
      for (Future<Bundle.Part> answer : threads.invokeAll(calls)) {
        parts.add(answer.get());
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    return parts;
  }

  /** The endpoints that the user named, and those of all other members, each once. */
  private List<String> endpoints(PalisadeClient client) {
    List<NodeView> views = NodeView.ask(client, options.endpoints());
    Map<Integer, String> members = new TreeMap<>();
    for (NodeView view : views) {
      view.status()
          .ifPresent(
              status -> {
                members.put(status.node(), view.endpoint());
                status.members().stream()
                    .filter(member -> !member.clientEndpoint().isEmpty())
                    .forEach(member -> members.putIfAbsent(member.node(), member.clientEndpoint()));
              });
    }
    List<String> all = new ArrayList<>(members.values());
    views.stream()
        .filter(view -> view.status().isEmpty() && !all.contains(view.endpoint()))
        .forEach(view -> all.add(view.endpoint()));
    return all;
  }

  /** Tries again while the node serves another caller. */
  private static Bundle.Part ask(PalisadeClient client, String endpoint)
      throws InterruptedException {
    long began = System.nanoTime();
    while (true) {
      try {
        DebugFiles files = client.nodes().debugFiles(endpoint);
        return new Bundle.Part(
            endpoint, "n" + files.node(), files.clockAheadMillis(), "", files.files());
      } catch (OverloadedException busy) {
        if (System.nanoTime() - began > PATIENCE_NANOS) {
          return Bundle.Part.silent(endpoint, "busy with other debug bundles");
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      } catch (NodeFailedException failed) {
        return Bundle.Part.silent(endpoint, failed.reason());
      } catch (PalisadeException failed) {
        return Bundle.Part.silent(endpoint, Reasons.of(failed));
      }
    }
  }
}
