package dev.palisade.sim.life;

import dev.palisade.kv.access.Principal;
import dev.palisade.proto.kv.Operation;
import dev.palisade.sim.world.Backup;
import dev.palisade.sim.world.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operator, who does one chore at a time: changes roles, admits a {@link Hog} and drops it,
 * empties a full disk, makes backups and restores them. Each step uses a new, well-behaved client,
 * as a command does, and is repeated until it is done. Not thread-safe.
 */
public final class Operator {
  static final String ROOT = "operator";
  static final List<String> TENANTS = List.of("shop", "billing", "search");

  private static final long MEAN_PAUSE_NANOS = Life.SECOND;
  private static final long RETRY_NANOS = 500 * Life.MILLI;
  private static final String BULK = "bulk/";
  private static final int BULK_VALUE_BYTES = 16 << 10;

  /** Longer than a call may take, so that no client can wait until the hog has gone. */
  private static final long LONGEST_STAY_NANOS = 14 * Life.SECOND;

  private final Life life;
  private final Rng rng;
  private final boolean reusesBackup;
  private @Nullable Backup backup;
  private @Nullable Hog hog;
  private long hogLeavesNanos;
  private boolean isBusy;

  public Operator(Life life) {
    this.life = life;
    rng = life.rng();
    reusesBackup = Rng.of(life.world().seed(), "one backup").chance(0.3);
  }

  public boolean isIdle() {
    return !isBusy;
  }

  /** Adds the principals, and enforces their roles in most runs. */
  public void setUp() {
    isBusy = true;
    insist(
        () -> {
          List<Operation> calls = new ArrayList<>(List.of(Requests.putRole()));
          calls.addAll(admission(ROOT));
          TENANTS.forEach(tenant -> calls.addAll(admission(tenant)));
          calls.add(Requests.enforceRoles(life.enforcesRoles()));
          return calls;
        },
        () -> isBusy = false);
  }

  /** Does chores until the run is over. */
  public void beginChores() {
    isBusy = false;
    life.sometime(MEAN_PAUSE_NANOS, this::chore);
  }

  /** Kills the programs of the hog. What they hold stays. */
  public void stopHog() {
    if (hog != null) {
      hog.vanish();
      hog = null;
    }
  }

  /** Drops the hog, waits until all leases must have run out, deletes all keys, and compacts. */
  public void cleanUp() {
    isBusy = true;
    dropHog(() -> life.after(4 * Requests.LEASE_MILLIS * Life.MILLI, this::deleteAll));
  }

  /** A compaction keeps its own revision, so that one deletes a single key. */
  private void deleteAll() {
    insist(
        () ->
            List.of(
                Requests.deleteBelow(BULK),
                Requests.deleteBelow(Work.KEYS),
                Requests.put(life.newName(Work.KEYS), 8),
                Requests.deleteBelow(Work.KEYS),
                Requests.compactAll()),
        () -> isBusy = false);
  }

  private void chore() {
    isBusy = true;
    if (hog != null && life.nowNanos() >= hogLeavesNanos) {
      dropHog(this::beginChores);
      return;
    }
    switch (rng.below(8)) {
      case 0, 1 -> admitHog();
      case 2 -> changeRoles();
      case 3 -> fillDisk();
      case 4 -> restoreOrBackUp();
      default -> insist(() -> List.of(Requests.compactAll()), this::beginChores);
    }
  }

  private void admitHog() {
    if (hog != null) {
      beginChores();
      return;
    }
    insist(
        () -> admission(Hog.PRINCIPAL),
        () -> {
          hog = new Hog(life);
          hogLeavesNanos = life.nowNanos() + rng.between(0, LONGEST_STAY_NANOS);
          beginChores();
        });
  }

  /** Stops its programs first: unless roles are enforced, they could go on as strangers. */
  private void dropHog(Runnable then) {
    stopHog();
    life.after(RETRY_NANOS, () -> insist(() -> removal(Hog.PRINCIPAL), then));
  }

  /** Takes the rights of a tenant, or drops it, and soon undoes that. */
  private void changeRoles() {
    String tenant = rng.pick(TENANTS);
    boolean drops = rng.chance(0.5);
    life.excuses().bar(tenant);
    Runnable admitted =
        () -> {
          life.excuses().admit(tenant);
          beginChores();
        };
    insist(
        () -> drops ? removal(tenant) : List.of(Requests.takeRoles(tenant)),
        () -> life.after(rng.around(Life.SECOND), () -> insist(() -> admission(tenant), admitted)));
  }

  private void fillDisk() {
    load(new ClientProcess(life, ROOT, Acknowledging.PROMPTLY));
  }

  /** Loads data until the cluster refuses it. */
  private void load(ClientProcess loader) {
    life.disks().expectData();
    loader.call(
        Requests.put(life.newName(BULK), BULK_VALUE_BYTES),
        ending -> {
          if (ending.kind() == Ending.Kind.ANSWERED) {
            load(loader);
            return;
          }
          loader.vanish();
          if (ending.error().getOverloaded().getDiskFull()) {
            life.tally().count(Tally.Limit.DISK);
          }
          if (rng.chance(0.5)) {
            life.disks().fillUp();
          }
          life.after(2 * Disks.LOOK_NANOS, this::emptyDisk);
        });
  }

  private void emptyDisk() {
    insist(
        () -> List.of(Requests.deleteBelow(BULK), Requests.compactAll()),
        () -> {
          life.disks().deleteOtherFiles();
          life.after(3 * Disks.LOOK_NANOS, this::beginChores);
        });
  }

  private void restoreOrBackUp() {
    Backup earlier = backup;
    if (earlier == null) {
      backup = life.reference().backUp();
      beginChores();
      return;
    }
    backup = reusesBackup ? earlier : null;
    life.restore(earlier);
    dropHog(this::beginChores);
  }

  /** What is still needed until the principal has its role and its certificate. */
  private List<Operation> admission(String name) {
    Principal known = life.reference().machine().policy().principal(name);
    return known == null || known.credentials().isEmpty()
        ? List.of(Requests.giveRole(name), Requests.addCertificate(name))
        : List.of(Requests.giveRole(name));
  }

  private List<Operation> removal(String name) {
    boolean exists = life.reference().machine().policy().principal(name) != null;
    return exists ? List.of(Requests.drop(name)) : List.of();
  }

  /**
   * Makes calls one after the other, and begins again if one fails.
   *
   * @param calls those that are still needed; asked once for each attempt
   */
  private void insist(Supplier<List<Operation>> calls, Runnable then) {
    ClientProcess client = new ClientProcess(life, ROOT, Acknowledging.PROMPTLY);
    Consumer<Job> ended =
        job -> {
          client.close();
          if (job.hasFailed()) {
            life.after(RETRY_NANOS, () -> insist(calls, then));
          } else {
            then.run();
          }
        };
    Job job = new Job(life, client, ended);
    job.callEach(calls.get(), job::end);
  }
}
