package dev.palisade.kv.server.bootstrap;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.backup.FormerArchives;
import dev.palisade.kv.server.config.BackupSettings;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.EventLoops;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Decision;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.Newcomer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.transport.BootstrapPort;
import dev.palisade.raft.transport.PeerScheme;
import dev.palisade.raft.transport.PeerSecurity;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a folder that of a member: drives a {@link Newcomer} over the port for peers, and records
 * its result. One thread founds or joins, once.
 */
public final class Founder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Job ASKERS =
      Job.parallel("founding", REPORT).atStop(Stop.interrupt(Stop.FOREVER));
  private static final long ASK_MILLIS = 100;
  private static final long RETRY_MILLIS = 500;
  private static final long REPEAT_WARNING_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int MOST_WAITING = 256;

  /** A leader needs some seconds to find a member silent; that is worth no warning. */
  private static final long SUCCESSION_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * A finished state within the data folder.
   *
   * @param fingerprint equal exactly for equal states, and not empty; users see it
   */
  public record State(Path folder, EntryId applied, String fingerprint) {}

  /** What a founder does before it takes part. It may run several times. */
  @FunctionalInterface
  public interface Commitment {
    void make() throws IOException;
  }

  private final NodeFolder folder;
  private final InitialCluster initial;
  private final @Nullable Tls tls;
  private final EventLoopGroup eventLoops;
  private final BootstrapPort port;
  private final BlockingQueue<Consumer<Newcomer>> inputs = new ArrayBlockingQueue<>(MOST_WAITING);
  private final Map<String, Long> warnedAtNanos = new HashMap<>();
  private final Farewell farewell = new Farewell();
  private long patienceNanos = Newcomer.PATIENCE_NANOS;

  /**
   * Opens the port for peers.
   *
   * @param config with any ids
   * @param hasData whether {@link #found} will follow, and not {@link #beginEmpty}
   */
  public Founder(NodeFolder folder, InitialCluster initial, ServerConfig config, boolean hasData)
      throws IOException {
    this.folder = folder;
    this.initial = initial;
    String own = initial.ownAt(initial.advertisedPeerUrls()).peer();
    tls = NodeTls.forBootstrap(config.security());
    eventLoops = EventLoops.single("peers-0");
    try {
      port =
          new BootstrapPort(
              config.listen().peers(),
              own,
              hasData,
              new PeerSecurity(tls, 0, config.security().peerListeners().schemes(), null),
              eventLoops);
    } catch (IOException | RuntimeException e) {
      EventLoops.end(eventLoops);
      throw e;
    }
    if (tls != null) {
      tls.watch();
    }
  }

  public BootstrapPort port() {
    return port;
  }

  /** The version of the etcd whose port for peers is at this {@code HOST:PORT}, if one answers. */
  public Optional<String> etcdVersionAt(String peer) {
    if (port.schemeOf(peer) == PeerScheme.HTTP) {
      return EtcdProbe.versionAt(peer, null);
    }
    return tls == null ? Optional.empty() : EtcdProbe.versionAt(peer, tls);
  }

  /**
   * Founds or joins the cluster of the flags, without data. It waits for as long as that takes.
   *
   * @throws BootstrapException if the peers refuse this node
   */
  public void beginEmpty() throws IOException, InterruptedException {
    LOG.info(
        "the data folder is empty; {} the cluster {}",
        initial.isExisting() ? "joining" : "founding",
        initial.initialCluster());
    Newcomer newcomer = empty();
    folder.install(identityOf(await(newcomer)), newcomer.foundingLevel());
  }

  /**
   * The same in a cluster that replaces its lost members, or restores its backup if all are lost.
   */
  public void beginOrSucceed(@Nullable BackupSettings backup)
      throws IOException, InterruptedException {
    LOG.info("the data folder is empty; looking for the cluster {}", initial.initialCluster());
    Applicant self = new Applicant(RANDOM.nextLong(), ownAddress());
    ArchiveCheck check =
        backup == null
            ? ArchiveCheck.none()
            : new ArchiveCheck(
                new FormerArchives(backup).seenBy(initial.members()), backup.restoreFrom());
    patienceNanos = SUCCESSION_NANOS;
    Newcomer empty = empty().replacesLostMembers(self, check);
    Decision decision = await(empty);
    if (backup == null || !(decision instanceof Decision.Restore(var archive))) {
      folder.install(identityOf(decision), empty.foundingLevel());
      return;
    }
    LOG.info("all founders are empty; restoring {}", archive);
    StateBuilder state = StateBuilder.in(folder.scratch());
    StateSummary found = new FormerArchives(backup).restore(archive, state);
    EntryId applied = state.finish(initial.members(), Continuation.NEW_EPOCH).lastIncluded();
    String fingerprint =
        "%s at entry %d and revision %d, %s"
            .formatted(archive, applied.index(), found.revision(), found.contentHash());
    LOG.info("founding a cluster with the data '{}'", fingerprint);
    Newcomer restored =
        founder(new Charter(initial.members(), "", fingerprint), initial.self(), true, () -> {})
            .replacesLostMembers(self, ArchiveCheck.none());
    Identity identity = identityOf(await(restored));
    folder.draftState(folder.scratch());
    folder.install(identity, restored.foundingLevel(), applied, RANDOM.nextLong());
  }

  private Newcomer empty() throws IOException {
    NodeId self = initial.self();
    Membership members = initial.members();
    port.expect(members);
    return initial.isExisting()
        ? Newcomer.joining(ownAddress(), members.addresses().values())
        : founder(new Charter(members, initial.token(), ""), self, false, () -> {});
  }

  private MemberAddress ownAddress() {
    return Objects.requireNonNull(initial.members().addresses().get(initial.self()));
  }

  private static Identity identityOf(Decision decision) {
    return ((Decision.Start) decision).identity();
  }

  /**
   * Founds a cluster with a state, or enters the one that the other founders have begun. After a
   * kill, call it again with the same members and fingerprint.
   *
   * @param needsAll whether to wait for all members, and not only for a majority
   * @param commitment runs when enough members have the same state, before this one votes or enters
   * @throws BootstrapException if the peers refuse this node
   */
  public void found(
      Membership members, NodeId self, boolean needsAll, State state, Commitment commitment)
      throws IOException, InterruptedException {
    port.expect(members);
    Charter charter = new Charter(members, "", state.fingerprint());
    Invariant.check(charter.hasData(), "a state has a fingerprint");
    LOG.info("founding a cluster with the data '{}'", state.fingerprint());
    Newcomer newcomer = founder(charter, self, needsAll, commitment);
    Identity identity = identityOf(await(newcomer));
    commitment.make();
    folder.draftState(state.folder());
    folder.install(identity, newcomer.foundingLevel(), state.applied(), RANDOM.nextLong());
  }

  /** Afterwards the port is free. */
  @Override
  public void close() {
    port.close();
    EventLoops.end(eventLoops);
    if (tls != null) {
      tls.close();
    }
  }

  private Newcomer founder(Charter charter, NodeId self, boolean needsAll, Commitment commitment)
      throws IOException {
    return Newcomer.founding(
        folder.vote(charter, self),
        needsAll,
        RANDOM.nextLong(),
        vote -> {
          try {
            commitment.make();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          folder.save(vote);
        });
  }

  private Decision await(Newcomer newcomer) throws IOException, InterruptedException {
    inputs.clear();
    port.onCall(
        peer -> {
          farewell.calledBy(peer);
          inputs.offer(it -> it.calledBy(peer, System.nanoTime()));
        });
    Set<String> asked = ConcurrentHashMap.newKeySet();
    long beganNanos = System.nanoTime();
    try (Jobs jobs = Jobs.withoutNode()) {
      Worker askers = jobs.start(ASKERS);
      while (true) {
        for (String peer : newcomer.peers()) {
          if (asked.add(peer)) {
            askers.execute(() -> keepAsking(peer, asked));
          }
        }
        long now = System.nanoTime();
        if (port.wasDialled()) {
          newcomer.dialled();
        }
        Decision decision = newcomer.decide(now);
        port.describeAs(newcomer.state(), newcomer.address());
        port.applyAs(newcomer.applicant());
        if (decision instanceof Decision.Start || now - beganNanos > patienceNanos) {
          warnOf(newcomer.obstacles(), now);
        }
        switch (decision) {
          case Decision.Restore _ -> {
            return decision;
          }
          case Decision.Start _ -> {
            farewell.await(Newcomer.PATIENCE_NANOS);
            return decision;
          }
          case Decision.Refuse(var why) ->
              throw new BootstrapException(why + ". " + InitialCluster.AFTER_REFUSAL);
          case Decision.Wait() -> takeInputs(newcomer);
        }
      }
    } catch (UncheckedIOException e) {
      throw new IOException("cannot save this founder's vote: " + e.getMessage(), e);
    }
  }

  private void takeInputs(Newcomer newcomer) throws InterruptedException {
    Consumer<Newcomer> first = inputs.poll(ASK_MILLIS, TimeUnit.MILLISECONDS);
    if (first != null) {
      List<Consumer<Newcomer>> all = new ArrayList<>(List.of(first));
      inputs.drainTo(all);
      all.forEach(input -> input.accept(newcomer));
    }
  }

  private void keepAsking(String peer, Set<String> asked) {
    boolean mayBeEtcd = true;
    try {
      while (true) {
        Answer answer = ask(peer, mayBeEtcd);
        PeerState state = answer.stateOf(peer);
        farewell.answered(peer, state);
        inputs.put(
            newcomer -> {
              if (newcomer.answered(peer, answer)) {
                port.disconnect(peer);
              }
            });
        boolean hasFailed = state instanceof PeerState.Silent || state instanceof PeerState.Foreign;
        mayBeEtcd = hasFailed; // A node that has just closed its port would log the probe.
        Thread.sleep(
            hasFailed || state instanceof PeerState.Misdirected ? RETRY_MILLIS : ASK_MILLIS);
      }
    } catch (InterruptedException decided) {
      Thread.currentThread().interrupt();
    } finally {
      asked.remove(peer); // After a failure, another thread asks.
    }
  }

  Answer ask(String peer, boolean mayBeEtcd) {
    try {
      return port.ask(peer);
    } catch (IOException e) {
      boolean mayRun =
          Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
              .noneMatch(
                  cause ->
                      cause instanceof ConnectException
                          || cause instanceof NoRouteToHostException
                          || cause instanceof UnknownHostException);
      Optional<String> etcd = mayRun && mayBeEtcd ? etcdVersionAt(peer) : Optional.empty();
      return Answer.failure(
          etcd.isPresent()
              ? PeerState.Foreign.store("etcd " + etcd.get())
              : new PeerState.Silent(String.valueOf(e.getMessage()), mayRun));
    }
  }

  private void warnOf(List<String> obstacles, long nowNanos) {
    warnedAtNanos.values().removeIf(at -> nowNanos - at > REPEAT_WARNING_NANOS);
    for (String obstacle : obstacles) {
      if (warnedAtNanos.size() < MOST_WAITING
          && warnedAtNanos.putIfAbsent(obstacle, nowNanos) == null) {
        LOG.warn("cannot form a cluster with a peer yet: {}", obstacle);
      }
    }
  }
}
