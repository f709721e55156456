package dev.palisade.cli.hold;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command while it holds a lock. */
@Command(
    name = "lock",
    mixinStandardHelpOptions = true,
    description = {
      "Run a command while holding a lock.",
      "",
      "  palisade lock report --wait 1m -- ./report.sh",
      "",
      "The command gets these environment variables:",
      "  PALISADE_FENCE      NAME:TOKEN, for 'palisade put KEY VALUE --fence \"$$PALISADE_FENCE\"'",
      "  PALISADE_TOKEN      the fencing token, higher than those of all earlier holders",
      "  PALISADE_ENDPOINTS  the cluster",
      "  PALISADE_CLUSTER    its identity, so that no other cluster accepts PALISADE_FENCE",
      "",
      "If the lock is lost, palisade ends the command and all processes that it started. Still"
          + " pass the token with every write: a paused machine cannot end a process in time."
    },
    footer = {
      "",
      "Exits with the code of the command, or with 6 if the lock was lost or not free in time."
    })
public final class LockCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock and of its fence.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "CMD",
      description = "The command and its arguments, after --.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = DurationText.class,
      defaultValue = "10s",
      description = "How long a failed holder keeps the lock (default: ${DEFAULT-VALUE}).")
  private Duration ttl = Duration.ofSeconds(10);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Give up after this long. Default: wait until the lock is free.")
  private @Nullable Duration wait;

  @Option(names = "--no-wait", description = "Give up at once if the lock is not free.")
  private boolean noWait;

  @Option(
      names = "--shared",
      description = "Share the lock with other holders that also use --shared.")
  private boolean shared;

  @Option(
      names = "--holder",
      paramLabel = "TEXT",
      description = "Name of the holder, shown to other clients. Default: the process id.")
  private @Nullable String holder;

  /** The command while it runs. */
  private volatile @Nullable ChildGroup child;

  /** With the options of all commands. */
  public LockCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (PalisadeClient client = Connection.open(options);
        AtExit giveBack = new AtExit(() -> giveBack(client));
        LockHandle held = client.locks().acquire(name, how())) {
      return run(held);
    }
  }

  /** Ends the command before another client can get the lock. */
  private void giveBack(PalisadeClient client) {
    ChildGroup running = child;
    if (running != null) {
      running.end();
    }
    client.close();
  }

  private AcquireOptions how() {
    AcquireOptions how = AcquireOptions.ttl(ttl);
    if (noWait) {
      how = how.wait(Duration.ZERO);
    } else if (wait != null) {
      how = how.wait(wait);
    }
    if (holder != null) {
      how = how.holder(holder);
    }
    return shared ? how.shared() : how;
  }

  private int run(LockHandle held) throws IOException, InterruptedException {
    Map<String, String> variables =
        Map.of(
            "PALISADE_FENCE",
            held.name() + ":" + held.token().token(),
            "PALISADE_TOKEN",
            Long.toString(held.token().token()),
            "PALISADE_CLUSTER",
            Long.toUnsignedString(held.token().cluster()),
            "PALISADE_ENDPOINTS",
            String.join(",", options.endpoints()));
    ChildGroup started = ChildGroup.start(command, variables, options.environment());
    child = started;
    AtomicReference<@Nullable LossReason> lost = new AtomicReference<>();
    held.onLost(
        reason -> {
          lost.set(reason);
          started.end();
        });
    int exitCode = started.waitFor();
    child = null;
    LossReason reason = lost.get();
    if (reason != null) {
      started.end(); // The command itself has ended, but perhaps not all that it started.
      throw new CommandFailed(
          ExitCode.FENCED, "lock '" + name + "' was lost (" + reason + "); ended the command");
    }
    return exitCode;
  }
}
