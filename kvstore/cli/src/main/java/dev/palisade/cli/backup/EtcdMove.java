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
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.keys.StoredKeys;
import dev.palisade.kv.state.store.Store;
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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Turns one revision of an etcd into a backup. */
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
      KeyCensus census;
      EtcdRevision newest;
      long later;
      try (Scratch scratch = new Scratch(Objects.requireNonNull(file.getParent()));
          RocksState state = RocksState.open(scratch.resolve("state"))) {
        newest = new EtcdRevision(source);
        options.progress("reading %,d keys …".formatted(newest.keys()));
        census = read(newest, state.store(), options);
        later = source.count().getHeader().getRevision() - newest.number();
        if (isDry) {
          warnOfDestination(file, census.bytes(), options);
        } else {
          save(state, file, key);
        }
      }
      long revision = newest.number();
      String hash = census.sha256();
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
      String cause = e.getCause() == null ? "" : ": " + Reasons.of(e.getCause());
      throw new CommandFailed(
          ExitCode.ERROR,
          "cannot read etcd at " + etcd.url() + ": " + e.getMessage() + cause + adviceFor(e));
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

  private KeyCensus read(EtcdRevision revision, Store store, GlobalOptions options)
      throws IOException {
    // A minute ago, so that a wrong clock of this machine is not ahead of the new cluster's.
    long hlc = Hlc.startOf(Instant.now().minusSeconds(60)).bits();
    ForeignState copy = isDry ? null : new ForeignState(store, revision.number(), hlc);
    KeyCensus census = revision.read(copy, options::warn);
    requireWithinLimits(census.excesses(), options);
    if (census.largestPairBytes() > RequestLimits.ORIGINAL.valueBytes()) {
      options.warn(
          "the largest key and its value have %,d bytes; to write it again, give the nodes etcd's max-request-bytes"
              .formatted(census.largestPairBytes()));
    }
    if (copy != null) {
      copy.finish();
      store.flush();
      requireEqual(store, revision.keys(), census.sha256());
    }
    return census;
  }

  private static void warnOfDestination(Path file, long bytes, GlobalOptions options) {
    if (Files.exists(file)) {
      options.warn(file + " already exists; the move needs another name");
    }
    Path folder = Objects.requireNonNull(file.getParent());
    long free = folder.toFile().getUsableSpace();
    if (free < 2 * bytes) {
      options.warn(
          "the move needs about %,d bytes in %s, which has %,d free; choose another folder"
              .formatted(2 * bytes, folder, free));
    }
  }

  private static String adviceFor(StatusRuntimeException refusal) {
    String message = String.valueOf(refusal.getMessage());
    if (message.contains("compacted")) {
      return "; stop the programs that write to etcd or compact it, and run the command again";
    }
    return message.matches(".*(user name|permission denied).*")
        ? "; give --user-file for a user that may read all keys"
        : "";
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
