package dev.palisade.kv.server.takeover;

import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.migration.folder.Conversion;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.migration.folder.Steps;
import dev.palisade.kv.migration.folder.TakeoverException;
import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.migration.log.V2DataException;
import dev.palisade.kv.migration.rules.TakeoverRules;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.server.bootstrap.BootstrapException;
import dev.palisade.kv.server.bootstrap.Founder;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.StorageSettings;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.proto.etcd.takeover.DataDigest;
import dev.palisade.proto.etcd.takeover.FormerMember;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.StateCopy;
import dev.palisade.proto.etcd.takeover.TakeoverRecord;
import dev.palisade.proto.etcd.takeover.TakeoverRecord.Stamp;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link TakeoverRules} for one member. Whatever it reports is on its disk first,
 * so it goes on after a kill. One thread runs it, and any may call {@link #answer}.
 */
public final class Takeover {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long ASK_MILLIS = 250;

  /** Each attempt may cost a TLS handshake, and a line in the log of an etcd. */
  private static final long RETRY_MILLIS = 750;

  private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long REPEAT_WARNING_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** After a difference, the others need this member's report to name it too. */
  private static final long LINGER_MILLIS = 5_000;

  private final EtcdFolder folder;
  private final StoreSizes sizes;
  private final Stamp database;
  private final EtcdLog log;
  private final LogEnd end;
  private volatile TakeoverReport report;
  private @Nullable StateDraft draft;
  private String awaited = "";
  private long failedFetches;
  private boolean hasRefused;

  /**
   * Reads etcd's log, and changes nothing.
   *
   * @throws TakeoverException if the folder cannot be taken over
   */
  public Takeover(EtcdFolder folder, StoreSizes sizes) throws IOException {
    this.folder = folder;
    this.sizes = sizes;
    requireBothParts(folder);
    database = folder.stamp();
    try {
      log = EtcdLog.open(folder.wal(), folder.snap());
      end = log.end();
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw refusalOfLog(e);
    }
    membersOf(end);
    TakeoverRecord kept = folder.record();
    boolean isSameData =
        kept.getReport().getLog().equals(end) && folder.isUnchangedSince(kept.getDatabase());
    // The copy of a member that has decided is deleted only when its node exists.
    if (isSameData && kept.getReport().getDecided() && Files.notExists(folder.copy())) {
      throw new TakeoverException(
          "a node has gone on from etcd's data in 'member', and its 'log' is missing. That data is outdated, so writes would be lost and revisions would repeat; to begin with it all the same, delete 'takeover' on all members. "
              + InitialCluster.STEPS_TO_RETURN);
    }
    boolean goesOn =
        isSameData
            && (folder.isBarred() || !kept.getReport().getBarred())
            && (!kept.getReport().hasCopy() || hasIntactCopy(folder));
    report =
        (goesOn ? kept.getReport().toBuilder() : TakeoverReport.newBuilder().setLog(end))
            .setBuilding(true)
            .build();
    LOG.info(
        "taking over the data of etcd's {}, whose log ends at {}@{}",
        TakeoverRules.nameOf(end),
        end.getIndex(),
        end.getTerm());
  }

  /** The flags with this member's peer URLs from etcd's data, which count in etcd too. */
  public InitialCluster corrected(InitialCluster flags) {
    List<String> urls =
        end.getMembersList().stream()
            .filter(each -> each.getId() == end.getMember())
            .<List<String>>map(FormerMember::getPeerUrlsList)
            .findFirst()
            .orElse(flags.advertisedPeerUrls());
    return new InitialCluster(flags.name(), "", false, "", urls, flags.clientUrls());
  }

  /** Makes the folder that of a node. It waits for the other members for as long as that takes. */
  public void run(Founder founder, StorageSettings storage) throws InterruptedException {
    founder.port().serve(this::answer);
    end.getMembersList().forEach(each -> founder.port().expect(each.getPeerUrlsList()));
    WriteRoom room = new WriteRoom(storage);
    try {
      FormerPeers peers = new FormerPeers(end, founder.port()::call, founder.port()::disconnect);
      agree(peers, founder::etcdVersionAt, room);
      found(founder, room);
    } catch (IOException | UncheckedIOException | StoreException | TakeoverException e) {
      TakeoverException failure = giveUp(e);
      if (hasRefused) {
        Thread.sleep(LINGER_MILLIS);
      }
      throw failure;
    } catch (BootstrapException e) {
      removeDrafts(e);
      throw e;
    }
  }

  /** Removes the drafts, and returns the error with the ways on and back. */
  TakeoverException giveUp(Exception cause) {
    removeDrafts(cause);
    String why =
        cause instanceof TakeoverException
            ? cause.getMessage()
            : "cannot take over etcd's data, which is unchanged: "
                + (cause instanceof FileSystemException ? cause : cause.getMessage());
    TakeoverException failure = new TakeoverException(why + ". " + waysFrom(folder));
    failure.initCause(cause);
    return failure;
  }

  /** Once etcd is barred, the others count on this member's copy. */
  private void removeDrafts(Exception cause) {
    try {
      if (folder.isBarred() && report.hasCopy()) {
        DurableFiles.delete(StateDraft.pathIn(folder));
      } else if (Files.exists(folder.own())) {
        folder.clear();
        Files.delete(folder.own());
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private void found(Founder founder, WriteRoom room) throws IOException, InterruptedException {
    StateCopy copy = report.getCopy();
    int place =
        copy.getSource().getMembersList().stream()
            .map(FormerMember::getId)
            .toList()
            .indexOf(end.getMember());
    // A member that has not decided still needs the reports of all others.
    founder.found(
        membersOf(copy.getSource()),
        new NodeId(place + 1),
        !end.getRestored(),
        new Founder.State(
            StateDraft.pathIn(folder),
            Objects.requireNonNull(draft).applied(),
            copy.getFingerprint()),
        () -> decide(room));
    LOG.info(
        "the cluster is founded, and etcd's data is outdated. If the node fails, remove the cause and start it again; the way back is now 'palisade snapshot to-etcd'");
  }

  void decide(WriteRoom room) throws IOException {
    if (!report.getBarred()) {
      bar(room);
    }
    if (!report.getDecided()) {
      publish(report.toBuilder().setDecided(true));
    }
  }

  byte[] answer(String caller, byte[] request) {
    return FormerPeers.answer(caller, request, report, folder.copy());
  }

  private void agree(
      FormerPeers peers, Function<String, Optional<String>> etcdVersionAt, WriteRoom room)
      throws IOException, InterruptedException {
    long warnAtNanos = System.nanoTime() + FIRST_WARNING_NANOS;
    while (true) {
      TakeoverRules.Step step = step(peers, room);
      if (step instanceof TakeoverRules.Found) {
        return;
      }
      if (step instanceof TakeoverRules.Missing(var members)
          && System.nanoTime() - warnAtNanos > 0) {
        for (FormerMember member : members) {
          String address = FormerPeers.addressOf(member);
          warnOf(
              member,
              etcdVersionAt
                  .apply(address)
                  .map(version -> "etcd " + version + " runs there")
                  .orElse(peers.failureAt(address)));
        }
        warnAtNanos = System.nanoTime() + REPEAT_WARNING_NANOS;
      }
      if (step instanceof TakeoverRules.Missing) {
        Thread.sleep(RETRY_MILLIS);
      } else if (step instanceof TakeoverRules.Wait || !report.hasCopy()) {
        Thread.sleep(ASK_MILLIS);
      }
    }
  }

  /** Takes the next step, and returns it. */
  TakeoverRules.Step step(FormerPeers peers, WriteRoom room)
      throws IOException, InterruptedException {
    List<TakeoverReport> others = TakeoverRules.needsReports(report) ? peers.ask() : List.of();
    TakeoverRules.Step step = TakeoverRules.next(report, others);
    switch (step) {
      case TakeoverRules.Missing(var members) ->
          note("the members at " + members.stream().map(FormerPeers::addressOf).toList());
      case TakeoverRules.Wait(var forWhat) -> note(forWhat);
      case TakeoverRules.Refuse(var reason) -> {
        hasRefused = true;
        throw new TakeoverException(reason);
      }
      case TakeoverRules.Convert() -> convert(others);
      case TakeoverRules.Fetch(var member, var copy) -> fetch(peers, member, copy);
      case TakeoverRules.Digest(var upTo) -> digest(upTo);
      case TakeoverRules.Build() -> build(room);
      case TakeoverRules.Bar() -> bar(room);
      case TakeoverRules.Decide() -> decide(room);
      case TakeoverRules.Found() -> {}
    }
    return step;
  }

  private void convert(List<TakeoverReport> others) throws IOException {
    LOG.info("converting etcd's database");
    Conversion conversion = new Conversion(folder, log, end);
    conversion.requireHistoryOf(others.stream().map(TakeoverReport::getLog).toList());
    dropCopy();
    publish(report.toBuilder().clearOwn().setCopy(conversion.run(sizes)));
  }

  private void digest(long upTo) throws IOException {
    LOG.info("reading etcd's database, to compare it with the others' data");
    report = report.toBuilder().setBuilding(true).clearCopyDigest().build();
    publish(report.toBuilder().setOwn(new Conversion(folder, log, end).digest(upTo, sizes)));
  }

  private void build(WriteRoom room) throws IOException {
    LOG.info("building the node's state");
    StateDraft built =
        StateDraft.build(folder, report, membersOf(report.getCopy().getSource()), sizes);
    draft = built;
    if (!report.getDecided()) { // Otherwise the cluster may serve already, and need this member.
      requireRoom(room);
    }
    TakeoverReport.Builder next = report.toBuilder().setBuilding(false);
    if (built.digest() instanceof DataDigest digest) {
      next.setCopyDigest(digest);
      if (digest.getKeysHash().isEmpty()
          && report.getOwn().getDigest().getRevision() < digest.getRevision()) {
        LOG.warn(
            "etcd's data needs attention: {}",
            "this member's keys cannot be compared, because the others have compacted its revision");
      }
    }
    report = next.build();
  }

  private void requireRoom(WriteRoom room) {
    StateDraft built = Objects.requireNonNull(draft);
    room.require(built.size(), built.leaseBytes(), report.getCopy().getBytes());
  }

  private void fetch(FormerPeers peers, long member, StateCopy copy) throws IOException {
    note(
        "%,d bytes of converted data from %s"
            .formatted(copy.getBytes(), TakeoverRules.nameOf(copy.getSource())));
    dropCopy();
    if (peers.fetch(member, copy, folder.copy()) && hasIntactCopy(folder)) {
      publish(report.toBuilder().setCopy(copy));
    } else if (Long.bitCount(++failedFetches) == 1) {
      LOG.warn(
          "etcd's data needs attention: {}",
          "%s has not sent the converted data whole; trying again. It sends only to the peer hosts that its log names. %s"
              .formatted(TakeoverRules.nameOf(copy.getSource()), wayBack(folder)));
    }
  }

  private void bar(WriteRoom room) throws IOException {
    requireRoom(room); // The wait for the others may have been long.
    folder.requireStopped();
    folder.bar();
    if (!folder.isUnchangedSince(database)
        || !EtcdLog.open(folder.wal(), folder.snap()).end().equals(end)) {
      throw new TakeoverException(
          "etcd has run in this folder while Palisade waited; start Palisade again");
    }
    publish(report.toBuilder().setBarred(true));
    LOG.info(
        "the file 'proxy' now keeps etcd from starting in {}; its data in 'member' is unchanged",
        folder.data());
  }

  private void dropCopy() throws IOException {
    report = report.toBuilder().clearCopy().clearCopyDigest().setBuilding(true).build();
    folder.clear();
  }

  private void publish(TakeoverReport.Builder next) throws IOException {
    folder.save(next.clone().clearBuilding().clearCopyDigest().build(), database);
    report = next.build();
  }

  private void note(String what) {
    if (!what.equals(awaited)) {
      awaited = what;
      LOG.info("waiting for {}", what);
    }
  }

  private void warnOf(FormerMember member, String why) {
    LOG.warn(
        "cannot take over etcd's data without every member: {}",
        "'%s' at %s is missing (%s). Stop etcd there, and start Palisade in its place. If that member is gone for good, go back to etcd and run 'etcdctl member remove %x'. %s"
            .formatted(
                member.getName(),
                FormerPeers.addressOf(member),
                why,
                member.getId(),
                wayBack(folder)));
  }

  /** What an operator can do after a failure. */
  public static String waysFrom(EtcdFolder folder) {
    return "To go on, remove the cause, and start Palisade here again. " + wayBack(folder);
  }

  private static String wayBack(EtcdFolder folder) {
    return folder.isBarred()
        ? "etcd is locked out here. " + EtcdFolder.WAY_BACK.strip().replace('\n', ' ')
        : "etcd can still start here. To go back, stop Palisade on all members. If one has a file 'proxy' in its data folder, follow that file; otherwise delete the folder 'takeover' on each, and start etcd";
  }

  static TakeoverException refusalOfLog(IOException cause) {
    return new TakeoverException(
        cause.getMessage()
            + ". "
            + (cause instanceof V2DataException
                ? "A snapshot leaves it behind. " + Steps.RESTORE
                : Steps.REPAIR));
  }

  static void requireBothParts(EtcdFolder folder) throws IOException {
    if (!folder.hasDatabase()) {
      throw new TakeoverException(
          "etcd's log is in %s, but %s is missing; correct data-dir, or move the log away to start without etcd's data"
              .formatted(folder.wal(), folder.database()));
    }
    if (EtcdLog.filesIn(folder.wal()).isEmpty()) {
      throw new TakeoverException(
          "etcd's database is here, but %s has no log; give the wal-dir that etcd had. If the log is lost, restore %s into a new folder with 'etcdutl snapshot restore --skip-hash-check'. If etcd never served here, move 'member' away"
              .formatted(folder.wal(), folder.database()));
    }
  }

  private static boolean hasIntactCopy(EtcdFolder folder) {
    try (BackupFile copy = BackupFile.open(folder.copy())) {
      return copy.verify().isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  /** The members in the order of etcd's ids, numbered from 1. */
  static Membership membersOf(LogEnd log) {
    if (log.getMembersCount() == 0) {
      throw new TakeoverException("etcd's log names no members yet. " + Steps.SETTLE);
    }
    List<NodeId> voters = new ArrayList<>();
    List<NodeId> learners = new ArrayList<>();
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    try {
      for (FormerMember member : log.getMembersList()) {
        NodeId id = new NodeId(addresses.size() + 1);
        (member.getLearner() ? learners : voters).add(id);
        addresses.put(
            id,
            MemberAddress.of(
                new MemberProfile(member.getName(), member.getPeerUrlsList(), List.of())));
      }
      return new Membership(voters, List.of(), learners).withAddresses(addresses);
    } catch (IllegalArgumentException e) {
      throw new TakeoverException(
          "etcd's members cannot be taken over: "
              + e.getMessage()
              + "; start etcd again, and correct that with 'etcdctl member update'");
    }
  }
}
