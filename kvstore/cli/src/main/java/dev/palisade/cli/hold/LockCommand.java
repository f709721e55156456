package dev.palisade.cli.hold;

import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.cli.local.AtExit;
import dev.palisade.cli.watchdog.GuardedCommand;
import dev.palisade.cli.watchdog.GuardedCommand.Detached;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command while it holds a lock. */
@Command(
    name = "lock",
    description = {
      "Run a command while holding a lock.",
      "",
      "  palisade lock export --wait 1m -- ./export.sh",
      "",
      "The command gets these environment variables:",
      "  PALISADE_FENCE      NAME:TOKEN, for 'palisade put KEY VALUE --fence \"$$PALISADE_FENCE\"'",
      "                      with --etcd, NAME:TOKEN@LEASE, which proves the lock's key",
      "  PALISADE_TOKEN      the fencing token, higher than those of all earlier holders",
      "  PALISADE_ENDPOINTS  the cluster",
      "  PALISADE_CLUSTER    its identity, so that no other cluster accepts PALISADE_FENCE",
      "  PALISADE_TLS        your certificate, or PALISADE_TLS_CA, _CERT and _KEY",
      "  PALISADE_LOGIN      your login file, if you use one",
      "",
      "Signals reach the command, and the lock is kept until it has finished. If the lock is lost,"
          + " or palisade is killed or stopped, a watchdog ends the command and all processes that"
          + " it started before the lock expires. Still pass the token with every write: a paused"
          + " machine cannot end a process in time."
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
      names = "--etcd",
      description =
          "Take the lock that 'etcdctl lock' and the files for Python, Go and Node take. It and the"
              + " native lock of that name exclude each other.")
  private boolean etcd;

  @Option(
      names = "--holder",
      paramLabel = "TEXT",
      description = "Name of the holder, shown to other clients. Default: the process id.")
  private @Nullable String holder;

  @Option(
      names = "--allow-detached",
      description = "Let processes that the command detaches or leaves behind outlive the lock.")
  private boolean allowDetached;

  /** With the options of all commands. */
  public LockCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (etcd && shared) {
      throw new IllegalArgumentException(
          "--etcd and --shared cannot be combined, because an etcd lock has one holder; leave one out");
    }
    Detached detached = allowDetached ? Detached.ALLOWED : Detached.ENDED;
    try (GuardedCommand guarded = new GuardedCommand(options, ttl, detached)) {
      long startNanos = System.nanoTime();
      try (PalisadeClient client = Standby.connect(options, () -> waitsOn(startNanos));
          AtExit giveBack = new AtExit(() -> giveBack(guarded, client));
          LockHandle held = acquire(client, startNanos)) {
        return guarded.run(command, variables(held, client), held);
      }
    }
  }

  /** Ends the command before another client can get the lock. */
  private static void giveBack(GuardedCommand guarded, PalisadeClient client) {
    guarded.close();
    client.close();
  }

  /** How much longer to wait; empty for no limit. */
  private Optional<Duration> waitLeft(long startNanos) {
    return Optional.ofNullable(noWait ? Duration.ZERO : wait)
        .map(limit -> limit.minusNanos(System.nanoTime() - startNanos))
        .map(left -> left.isNegative() ? Duration.ZERO : left);
  }

  private boolean waitsOn(long startNanos) {
    return waitLeft(startNanos).map(Duration::isPositive).orElse(true);
  }

  private LockHandle acquire(PalisadeClient client, long startNanos) {
    AcquireOptions how = AcquireOptions.ttl(ttl);
    Optional<Duration> left = waitLeft(startNanos);
    if (left.isPresent()) {
      how = how.wait(left.get());
    } else {
      Standby.noteOutage(options, client, name, "; --wait sets a limit");
    }
    if (holder != null) {
      how = how.holder(holder);
    }
    if (etcd) {
      how = how.etcd();
    }
    return client.locks().acquire(name, shared ? how.shared() : how);
  }

  private Map<String, String> variables(LockHandle held, PalisadeClient client) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("PALISADE_FENCE", FenceOptions.TokenText.of(held));
    variables.put("PALISADE_TOKEN", Long.toString(held.token().token()));
    variables.put(
        "PALISADE_CLUSTER",
        Long.toUnsignedString(etcd ? client.cluster() : held.token().cluster()));
    variables.putAll(options.asVariables());
    return variables;
  }
}
