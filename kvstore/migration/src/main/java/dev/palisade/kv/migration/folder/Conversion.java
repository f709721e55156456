package dev.palisade.kv.migration.folder;

import dev.palisade.kv.backup.file.BackupWriter;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.migration.rules.LogReplay;
import dev.palisade.kv.migration.rules.TakeoverRules;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.proto.etcd.AlarmMember;
import dev.palisade.proto.etcd.AlarmType;
import dev.palisade.proto.etcd.log.LoggedRequest;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.OwnData;
import dev.palisade.proto.etcd.takeover.StateCopy;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a member's database, and the entries that only its log has, into a backup file. */
public record Conversion(EtcdFolder folder, EtcdLog log, LogEnd end) {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /**
   * etcd derives its ids from its flags, so two clusters can have the same. Their entries differ.
   *
   * @throws TakeoverException if another member has committed what this log lacks
   */
  public void requireHistoryOf(List<LogEnd> others) throws IOException {
    long from = end.getIndex();
    for (LogEnd other : others) {
      requireSame(other.getSampleIndex() <= end.getIndex(), other);
      from = Math.min(from, other.getSampleIndex() - 1);
    }
    log.forEachAfter(
        Math.max(from, log.snapshot().getIndex()),
        entry ->
            others.forEach(
                other ->
                    requireSame(
                        other.getSampleIndex() != entry.getIndex()
                            || other.getSampleCrc() == EtcdLog.crcOf(entry.getData()),
                        other)));
  }

  private static void requireSame(boolean isSame, LogEnd other) {
    if (!isSame) {
      throw new TakeoverException(
          "%s has another entry %d in etcd's log, so the folders are of different clusters. %s"
              .formatted(TakeoverRules.nameOf(other), other.getSampleIndex(), Steps.RESTORE));
    }
  }

  public StateCopy run(StoreSizes sizes) throws IOException {
    Path scratch = folder.own().resolve("state");
    try (EtcdDatabase database = openDatabase();
        RocksState state = RocksState.open(scratch, sizes, Jobs.withoutNode())) {
      EtcdImport data =
          new EtcdImport(
              database, LOG::info, each -> LOG.warn("etcd's data needs attention: {}", each));
      data.begin(state.store());
      if (!end.getRestored()) {
        replayAll(database, state.store());
      }
      StateSummary summary = data.finish(state.store());
      BackupWriter.save(state, folder.copy(), null);
      boolean isNewEpoch = database.continuation() != Continuation.SAME_EPOCH;
      return lastRequests()
          .setSource(end)
          .setBytes(Files.size(folder.copy()))
          .setNewEpoch(isNewEpoch)
          .setFingerprint(
              "%s's revision %d, hash %s"
                  .formatted(
                      isNewEpoch ? "Palisade" : "etcd", summary.revision(), summary.contentHash()))
          .build();
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      DurableFiles.delete(scratch);
    }
  }

  /**
   * Digests the data of a member that gets another one's copy. If that data is unreadable, the copy
   * repairs it.
   *
   * @throws StoreException if the disk fails
   */
  public OwnData digest(long upTo, StoreSizes sizes) throws IOException {
    Path scratch = folder.own().resolve("state");
    DurableFiles.createFolder(folder.own());
    DurableFiles.delete(scratch);
    OwnData.Builder own = OwnData.newBuilder().setUpTo(upTo);
    try (RocksState state = RocksState.open(scratch, sizes, Jobs.withoutNode())) {
      try (EtcdDatabase database = openDatabase()) {
        EtcdImport data = new EtcdImport(database, LOG::info, _ -> {});
        data.begin(state.store());
        own.setEntry(replayWhileCertain(database, state.store(), upTo));
        own.setDigest(DataDigests.of(state.store(), data.finish(state.store()).revision()));
      } catch (IOException | TakeoverException e) {
        LOG.warn(
            "etcd's data needs attention: {}",
            "this member takes the others' data without a comparison, because its own cannot be converted ("
                + e.getMessage()
                + ")");
      }
    } finally {
      DurableFiles.delete(scratch);
    }
    return own.build();
  }

  /** Members that stop one by one differ in entries without data, such as those of elections. */
  private StateCopy.Builder lastRequests() throws IOException {
    long start = log.snapshot().getIndex();
    StateCopy.Builder copy =
        StateCopy.newBuilder()
            .setLastRequest(Math.max(1, start))
            .setLastKeylessRequest(Math.max(1, start));
    log.forEachAfter(
        start,
        entry -> {
          if (EtcdLog.requestOf(entry) instanceof LoggedRequest request) {
            copy.setLastRequest(entry.getIndex());
            if (!request.hasPut() && !request.hasDelete() && !request.hasTxn()) {
              copy.setLastKeylessRequest(entry.getIndex());
            }
          }
        });
    return copy;
  }

  /** etcd may have stopped before it put a leader's snapshot in the place of its database. */
  private EtcdDatabase openDatabase() throws IOException {
    long index = log.snapshot().getIndex();
    Path received = folder.snap().resolve("%016x.snap.db".formatted(index));
    if (Files.exists(received)) {
      // A snapshot that the leader sent twice stays behind, while the database goes on.
      try (EtcdDatabase own = EtcdDatabase.open(folder.database())) {
        if (own.consistentIndex() < index) {
          return EtcdDatabase.open(received);
        }
      }
    }
    return EtcdDatabase.open(folder.database());
  }

  private LogReplay beginReplay(EtcdDatabase database, Store store) throws IOException {
    long applied = database.consistentIndex();
    if (applied < log.snapshot().getIndex() || applied > end.getIndex()) {
      throw new TakeoverException(
          "etcd's database is at entry %d, but its log leads from %d to %d. %s"
              .formatted(applied, log.snapshot().getIndex(), end.getIndex(), Steps.REPAIR));
    }
    List<AlarmMember> alarms = new ArrayList<>();
    database.forEach("alarm", (key, _) -> alarms.add(AlarmMember.parseFrom(key)));

    KvStateMachine machine = new KvStateMachine(store);
    if (database.users().isEnabled() && !machine.policy().isEnforced()) {
      // The users of a file that Palisade wrote come later, so nothing could judge the entries.
      throw new TakeoverException("etcd was killed right after a restore. " + Steps.SETTLE);
    }
    return new LogReplay(machine, database.authRevision(), alarms);
  }

  /** Returns the last entry that is in the data. */
  private long replayWhileCertain(EtcdDatabase database, Store store, long upTo)
      throws IOException {
    LogReplay replay = beginReplay(database, store);
    long applied = database.consistentIndex();
    AtomicLong last = new AtomicLong(Math.max(applied, upTo));
    log.forEachAfter(
        applied,
        entry -> {
          try {
            if (entry.getIndex() <= last.get()
                && EtcdLog.requestOf(entry) instanceof LoggedRequest request) {
              replay.apply(request);
            }
          } catch (LogReplay.UncertainException e) {
            last.set(entry.getIndex() - 1);
          }
        });
    return last.get();
  }

  private void replayAll(EtcdDatabase database, Store store) throws IOException {
    LogReplay replay = beginReplay(database, store);
    long applied = database.consistentIndex();
    LOG.info("applying {} entries that are only in etcd's log", end.getIndex() - applied);
    log.forEachAfter(
        applied,
        entry -> {
          try {
            if (EtcdLog.requestOf(entry) instanceof LoggedRequest request) {
              replay.apply(request);
            }
          } catch (LogReplay.UncertainException e) {
            throw new TakeoverException(
                "entry %d is only in etcd's log, and %s. %s"
                    .formatted(entry.getIndex(), e.getMessage(), Steps.SETTLE));
          }
        });
    if (replay.hasAlarm(AlarmType.CORRUPT)) {
      throw new TakeoverException(
          "etcd has the alarm CORRUPT, so its members may have different data. " + Steps.RESTORE);
    }
  }
}
