package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.migration.database.KeyCensus;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file in etcd's format, as the commands for backups take it. */
public final class EtcdFile implements AutoCloseable {
  private final Path file;
  private final EtcdDatabase database;
  private final GlobalOptions options;

  public EtcdFile(Path file, GlobalOptions options) throws IOException {
    this.file = file;
    this.options = options;
    database = EtcdDatabase.open(file, options::warn);
  }

  /** A key says that the user expects an encrypted backup, which no other file may stand in for. */
  static boolean isOne(Path file, KeyFile keyFile) throws IOException {
    return !keyFile.isGiven() && EtcdDatabase.recognizes(file);
  }

  /** Any other folder counts as an archive. */
  static void refuseDataFolder(Path path) {
    if (Files.isRegularFile(path.resolve("member/snap/db"))) {
      throw new CommandFailed(
          ExitCode.USAGE,
          path
              + " is a data folder of etcd; start 'palisade etcd' on it, or name a file from 'etcdctl snapshot save'");
    }
  }

  /** The result of {@link #verify}. */
  public record Report(Json json, String text) {}

  /**
   * Converts it in a temporary folder, since only that shows whether a restore would succeed.
   *
   * @param isDeep also recomputes the hash of the result
   */
  public Report verify(boolean isDeep) throws IOException {
    try (Scratch scratch = new Scratch(options)) {
      StateBuilder state = StateBuilder.in(scratch.resolve("state"));
      String hash = fill(state).contentHash();
      if (isDeep) {
        state.checkRows();
      }
      try (Store store = state.open()) {
        KeyCensus census = KeyCensus.of(store);
        return new Report(
            jsonOf(census)
                .put("file", file.toString())
                .put("format", "etcd")
                .put("content_hash", hash),
            "verified: %s, in etcd's format: content hash %s, %s"
                .formatted(file, hash, census.text()));
      }
    }
  }

  static Json jsonOf(KeyCensus census) {
    return Json.object()
        .put("revision", census.revision())
        .put("keys", census.keys())
        .put("leases", census.leases())
        .put("sha256", census.sha256())
        .put("users", census.users())
        .put("auth_enabled", census.isProtected());
  }

  /** Whether Palisade may have issued tokens from this data. */
  boolean needsJump() throws IOException {
    return database.continuation() != Continuation.SAME_EPOCH;
  }

  StateSummary fill(StateBuilder empty) throws IOException {
    return new EtcdImport(database, options::progress, options::warn).fill(empty);
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
