package dev.palisade.kv.migration.live;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.backup.file.BackupHeader;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.file.BackupWriter;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.migration.database.KeyCensus;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.RevisionJump;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the data of a running etcd into a backup. Not thread-safe. */
public final class LiveCopy {
  private static final long PROGRESS_BYTES = 64 << 20;
  private static final Membership ONE_NODE = Membership.ofVoters(List.of(new NodeId(1)));

  /** Gives the only user of the new store, if etcd does not hand out its own. */
  public interface Administrator {
    Principal get() throws IOException;
  }

  /** What the copy holds, and how many revisions etcd has made since. */
  public record Result(KeyCensus census, long laterRevisions) {}

  private final EtcdSource source;
  private final Administrator administrator;
  private final Consumer<String> progress;
  private final Consumer<String> warnings;
  private long shownBytes;

  public LiveCopy(
      EtcdSource source,
      Administrator administrator,
      Consumer<String> progress,
      Consumer<String> warnings) {
    this.source = source;
    this.administrator = administrator;
    this.progress = progress;
    this.warnings = warnings;
  }

  /** Copies the data into an empty folder, checks it, and saves it unless the file is null. */
  public Result run(Path scratch, @Nullable Path file, @Nullable BackupKey key) throws IOException {
    // After this linearizable read, the member has every acknowledged write.
    RangeResponse before = source.count();
    progress.accept("reading %,d keys …".formatted(before.getCount()));
    Path folder = scratch.resolve("state");
    copy(scratch.resolve("snapshot.db"), StateBuilder.in(folder));
    try (RocksState state = RocksState.open(folder)) {
      KeyCensus census = KeyCensus.of(state.store());
      requireEqual(census, before);
      long later = source.count().getHeader().getRevision() - census.revision();
      if (file != null) {
        BackupWriter.save(state, file, key);
      }
      return new Result(census, later);
    }
  }

  /** Whether a move has saved this unpacked backup from data that was in Palisade before. */
  public static boolean needsJump(BackupHeader header, StateBuilder unpacked) {
    if (header.clusterId() != 0) {
      return false;
    }
    try (Store view = RocksStore.view(unpacked.database())) {
      return RevisionJump.pendingIn(view) != null;
    }
  }

  private void copy(Path snapshot, StateBuilder state) throws IOException {
    try {
      source.save(snapshot, this::showProgress);
    } catch (StatusRuntimeException e) {
      copyKeys(state, policyWithoutSnapshot(e));
      return;
    }
    convert(snapshot, state);
    Files.delete(snapshot);
  }

  /** A protected store must not come up open, so it gets the one user whose credential is known. */
  private Policy policyWithoutSnapshot(StatusRuntimeException refusal) throws IOException {
    boolean isDenied = String.valueOf(refusal.getMessage()).contains("permission denied");
    if (!isDenied && refusal.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
      throw refusal;
    }
    warnings.accept(
        (isDenied ? "this user lacks the role root" : "this server sends no snapshot")
            + ", so history, users and roles stay behind");
    if (!isDenied && source.login() == null) {
      return Policy.OPEN;
    }
    Principal user = administrator.get();
    warnings.accept(
        "in the new store, '" + user.name() + "' is the only user, and may do everything");
    return new Policy(true, new TreeMap<>(), new TreeMap<>(Map.of(user.name(), user)));
  }

  private void copyKeys(StateBuilder state, Policy policy) throws IOException {
    try (Store store = state.open()) {
      new EtcdRevision(source).read(store, policy, warnings);
    }
    state.finish(ONE_NODE, Continuation.SAME_EPOCH);
  }

  private void convert(Path snapshot, StateBuilder state) throws IOException {
    boolean needsJump = false;
    if (EtcdDatabase.recognizes(snapshot)) {
      try (EtcdDatabase database = EtcdDatabase.open(snapshot, warnings)) {
        new EtcdImport(database, progress, warnings).fill(state);
        needsJump = database.continuation() != Continuation.SAME_EPOCH;
      }
    } else {
      // The etcd port of 'palisade server' sends a backup.
      try (BackupFile backup = BackupFile.open(snapshot)) {
        backup.into(state);
      }
    }
    if (needsJump) {
      warnings.accept("this data was in Palisade before; restore it without --keep-revisions");
    }
    state.finish(ONE_NODE, needsJump ? Continuation.NEW_EPOCH : Continuation.SAME_EPOCH);
  }

  private static void requireEqual(KeyCensus copy, RangeResponse before) throws IOException {
    long revision = before.getHeader().getRevision();
    if (copy.revision() < revision
        || (copy.revision() == revision && copy.keys() != before.getCount())) {
      throw new IOException(
          "the snapshot has %,d keys at revision %d, but etcd counted %,d at revision %d; nothing was saved; name one member directly, or another one"
              .formatted(copy.keys(), copy.revision(), before.getCount(), revision));
    }
  }

  private void showProgress(long bytes) {
    if (bytes - shownBytes >= PROGRESS_BYTES) {
      shownBytes = bytes;
      progress.accept((bytes >> 20) + " MiB …");
    }
  }
}
