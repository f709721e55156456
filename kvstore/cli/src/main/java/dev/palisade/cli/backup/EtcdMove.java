package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Hlc;
import dev.palisade.kv.backup.file.BackupHeader;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.file.BackupWriter;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.keys.StoredKeys;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Turns one revision of an etcd into a backup. It reads the keys twice: to check, and to copy. */
final class EtcdMove {
  private static final int CHUNK_BYTES = 1 << 20;

  @Parameters(paramLabel = "FILE", description = "Where to save the backup.")
  private String name = "";

  @Option(names = "--dry-run", description = "Only count, and list what exceeds the limits.")
  private boolean isDry;

  @Mixin private EtcdOptions etcd = new EtcdOptions();

  void run(GlobalOptions options, @Nullable BackupKey key) throws IOException {
    Path file = options.environment().path(name);
    if (Files.exists(file) && !isDry) {
      throw new CommandFailed(ExitCode.USAGE, file + " already exists; choose another name");
    }
    try (EtcdSource source = etcd.connect(options.environment())) {
      etcd.logIn(source, options.environment());
      RangeResponse count = source.count();
      long revision = count.getHeader().getRevision();
      options.progress("checking %,d keys …".formatted(count.getCount()));
      KeyCensus census = new KeyCensus();
      source.leases().forEach(census::addLease);
      source.scan(revision, census::add);
      requireWithinLimits(census.excesses(), options);
      String hash = census.sha256();
      long later;
      try (Scratch scratch = new Scratch(Objects.requireNonNull(file.getParent()));
          RocksState state = RocksState.open(scratch.resolve("state"))) {
        if (!isDry) {
          options.progress("copying them …");
          copy(source, revision, census.leases(), state.store());
          requireEqual(state.store(), count.getCount(), hash);
        }
        later = source.count().getHeader().getRevision() - revision;
        if (!isDry) {
          save(state, file, key);
        }
      }
      options.show(
          () ->
              Json.object()
                  .put("file", isDry ? null : file.toString())
                  .put("revision", revision)
                  .put("keys", census.keys())
                  .put("leases", census.leases().size())
                  .put("sha256", hash)
                  .put("later_revisions", later),
          () ->
              "%s revision %d, %,d keys, %,d leases, SHA-256 %s%n"
                  .formatted(
                      isDry ? "everything fits:" : "saved " + file + ", equal to etcd's",
                      revision,
                      census.keys(),
                      census.leases().size(),
                      hash));
      if (later > 0 && !isDry) {
        options.note(
            "warning: etcd has made %,d revisions since; for the move itself, stop its clients first"
                .formatted(later));
      }
    } catch (StatusRuntimeException e) {
      boolean isDenied =
          String.valueOf(e.getMessage()).matches(".*(user name|permission denied).*");
      String advice = isDenied ? "; give --user-file for a user that may read all keys" : "";
      String cause = e.getCause() == null ? "" : ": " + Reasons.of(e.getCause());
      throw new CommandFailed(
          ExitCode.ERROR,
          "cannot read etcd at " + etcd.url() + ": " + e.getMessage() + cause + advice);
    }
  }

  private static void requireWithinLimits(List<String> excesses, GlobalOptions options) {
    if (!excesses.isEmpty()) {
      excesses.forEach(options::note);
      throw new CommandFailed(
          ExitCode.ERROR,
          "limits exceeded: %,d; change or delete these in etcd; nothing was saved"
              .formatted(excesses.size()),
          Optional.of(Json.object().put("excesses", excesses)));
    }
  }

  private static void copy(EtcdSource source, long revision, Set<Long> leases, Store store) {
    // A minute ago, so that a wrong clock of this machine is not ahead of the new cluster's.
    ForeignState state =
        new ForeignState(store, revision, Hlc.startOf(Instant.now().minusSeconds(60)).bits());
    leases.forEach(id -> state.lease(id, source.ttlMillis(id)));
    source.scan(revision, state::key);
    state.finish();
    store.flush();
  }

  private static void requireEqual(Store store, long keys, String hash) throws IOException {
    KeyCensus copied = new KeyCensus();
    try (StoredKeys stored = new StoredKeys(store, new byte[0])) {
      stored.forEachRemaining(copied::add);
    }
    String found = copied.sha256();
    if (copied.keys() != keys || !found.equals(hash)) {
      throw new IOException(
          "the copy has %,d keys with SHA-256 %s, but etcd had %,d with %s; nothing was saved"
              .formatted(copied.keys(), found, keys, hash));
    }
  }

  private static void save(RocksState state, Path file, @Nullable BackupKey key)
      throws IOException {
    String reference = state.take(Membership.ofVoters(List.of(new NodeId(1)))).reference();
    SnapshotManifest manifest = SnapshotManifest.decode(state.manifest(reference).orElseThrow());
    try (BackupWriter writer =
        BackupWriter.begin(
            file, new BackupHeader(0, 0, System.currentTimeMillis(), manifest), key)) {
      for (Part part : manifest.parts()) {
        for (long at = 0; at < part.bytes(); at += CHUNK_BYTES) {
          writer.write(state.read(reference, part.name(), at, CHUNK_BYTES).orElseThrow());
        }
      }
      writer.finish();
    }
  }
}
