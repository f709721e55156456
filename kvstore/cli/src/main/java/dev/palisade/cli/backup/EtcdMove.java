package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.backup.file.BackupHeader;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.file.BackupWriter;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.migration.live.EtcdRevision;
import dev.palisade.kv.migration.live.EtcdSource;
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
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Turns the snapshot of a running etcd into a backup. */
final class EtcdMove {
  private static final long PROGRESS_BYTES = 64 << 20;
  private static final Membership ONE_NODE = Membership.ofVoters(List.of(new NodeId(1)));

  @Parameters(paramLabel = "FILE", description = "Where to save the backup.")
  private String name = "";

  @Option(
      names = "--dry-run",
      description = "Convert the data and list what exceeds the limits, but save nothing.")
  private boolean isDry;

  @Mixin private EtcdOptions etcd = new EtcdOptions();

  private long shownBytes;

  void run(GlobalOptions options, @Nullable BackupKey key) throws IOException {
    Path file = options.environment().path(name);
    if (Files.exists(file) && !isDry) {
      throw new CommandFailed(ExitCode.USAGE, file + " already exists; choose another name");
    }
    try (EtcdSource source = etcd.connect(options.environment())) {
      etcd.logIn(source, options.environment());
      try (Scratch scratch = new Scratch(Objects.requireNonNull(file.getParent()))) {
        // After this linearizable read, the member has every acknowledged write.
        RangeResponse before = source.count();
        options.progress("reading %,d keys …".formatted(before.getCount()));
        Path folder = scratch.resolve("state");
        copy(source, scratch.resolve("snapshot.db"), StateBuilder.in(folder), options);
        try (RocksState state = RocksState.open(folder)) {
          KeyCensus census = KeyCensus.of(state.store());
          requireEqual(census, before);
          long later = source.count().getHeader().getRevision() - census.revision();
          if (!isDry) {
            BackupWriter.save(state, file, key);
          }
          show(census, later, file, options);
        }
      }
    } catch (EtcdImport.ExcessException e) {
      e.excesses().forEach(options::note);
      throw new CommandFailed(
          ExitCode.ERROR,
          "limits exceeded: %,d; change or delete these in etcd; nothing was saved"
              .formatted(e.excesses().size()),
          Optional.of(Json.object().put("excesses", e.excesses())));
    } catch (StatusRuntimeException e) {
      String cause = e.getCause() == null ? "" : ": " + Reasons.of(e.getCause());
      throw new CommandFailed(
          ExitCode.ERROR,
          "cannot read etcd at " + etcd.url() + ": " + e.getMessage() + cause + adviceFor(e));
    }
  }

  /** Whether a move has saved this unpacked backup from data that was in Palisade before. */
  static boolean needsJump(BackupHeader header, StateBuilder unpacked) {
    if (header.clusterId() != 0) {
      return false;
    }
    try (Store view = RocksStore.view(unpacked.database())) {
      return RevisionJump.pendingIn(view) != null;
    }
  }

  private void copy(EtcdSource source, Path snapshot, StateBuilder state, GlobalOptions options)
      throws IOException {
    try {
      source.save(snapshot, bytes -> showProgress(bytes, options));
    } catch (StatusRuntimeException e) {
      copyKeys(source, state, policyWithoutSnapshot(e, source, options), options);
      return;
    }
    convert(snapshot, state, options);
    Files.delete(snapshot);
  }

  /** A protected store must not come up open, so it gets the one user whose credential is known. */
  private Policy policyWithoutSnapshot(
      StatusRuntimeException refusal, EtcdSource source, GlobalOptions options) throws IOException {
    boolean isDenied = String.valueOf(refusal.getMessage()).contains("permission denied");
    if (!isDenied && refusal.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
      throw refusal;
    }
    options.warn(
        (isDenied ? "this user lacks the role root" : "this server sends no snapshot")
            + ", so history, users and roles stay behind");
    if (!isDenied && source.login() == null) {
      return Policy.OPEN;
    }
    Principal user = etcd.asAdministrator(source, options.environment());
    options.warn("in the new store, '" + user.name() + "' is the only user, and may do everything");
    return new Policy(true, new TreeMap<>(), new TreeMap<>(Map.of(user.name(), user)));
  }

  private static void copyKeys(
      EtcdSource source, StateBuilder state, Policy policy, GlobalOptions options)
      throws IOException {
    try (Store store = state.open()) {
      new EtcdRevision(source).read(store, policy, options::warn);
    }
    state.finish(ONE_NODE, Continuation.SAME_EPOCH);
  }

  private static void convert(Path snapshot, StateBuilder state, GlobalOptions options)
      throws IOException {
    boolean needsJump = false;
    if (EtcdDatabase.recognizes(snapshot)) {
      try (EtcdFile file = new EtcdFile(snapshot, options)) {
        file.fill(state);
        needsJump = file.needsJump();
      }
    } else {
      // The etcd port of 'palisade server' sends a backup.
      try (BackupFile backup = BackupFile.open(snapshot)) {
        backup.into(state);
      }
    }
    if (needsJump) {
      options.warn("this data was in Palisade before; restore it without --keep-revisions");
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

  private void showProgress(long bytes, GlobalOptions options) {
    if (bytes - shownBytes >= PROGRESS_BYTES) {
      shownBytes = bytes;
      options.progress((bytes >> 20) + " MiB …");
    }
  }

  private void show(KeyCensus census, long later, Path file, GlobalOptions options) {
    if (isDry && Files.exists(file)) {
      options.warn(file + " already exists; the move needs another name");
    }
    options.show(
        () ->
            census.json().put("file", isDry ? null : file.toString()).put("later_revisions", later),
        () ->
            (isDry ? "everything fits: " : "saved " + file + ", equal to etcd's ") + census.text());
    if (later > 0 && !isDry) {
      options.note(
          "warning: etcd has made %,d revisions since; for the move itself, stop its clients first"
              .formatted(later));
    }
  }

  private static String adviceFor(StatusRuntimeException refusal) {
    if (String.valueOf(refusal.getMessage()).contains("compacted")) {
      return "; stop the programs that write to etcd or compact it, and run the command again";
    }
    return String.valueOf(refusal.getMessage())
            .matches(".*(user name|user not found|permission denied).*")
        ? "; give --user-file for a user with the role root, since only that role may read the users and roles"
        : "";
  }
}
