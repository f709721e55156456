package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.SecretFile;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.recovery.FinalState;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.migration.database.EtcdExport;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.port.Bcrypt;
import dev.palisade.kv.state.store.Store;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a snapshot file of etcd from a stopped node, a backup or a running cluster. */
final class ToEtcd {
  /** etcd's default. */
  private static final int BCRYPT_COST = 10;

  /** Saves the running cluster as a backup. */
  @FunctionalInterface
  interface Cluster {
    void saveTo(Path file) throws IOException;
  }

  @Parameters(paramLabel = "FILE", description = "Where to write it.")
  private String name = "";

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      description = "Read the folder of this stopped node, with its whole log.")
  private @Nullable String data;

  @Option(
      names = "--positions",
      paramLabel = "POSITION",
      split = ",",
      description =
          "With --data: what 'snapshot position' prints on each node, also on this one. A majority of the voters is enough.")
  private List<String> positions = new ArrayList<>();

  @Option(
      names = "--allow-loss",
      description =
          "With --data: go on without the positions of a majority. Acknowledged writes may be missing.")
  private boolean allowsLoss;

  @Option(
      names = "--backup",
      paramLabel = "FILE",
      description = "Read this file of 'snapshot save'.")
  private @Nullable String backup;

  @Option(
      names = "--root-password-file",
      paramLabel = "FILE",
      description =
          "Give root the password in this file. Default: ask if etcd cannot check the current one.")
  private @Nullable String passwordFile;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  void run(GlobalOptions options, @Nullable BackupKey key, Cluster cluster) throws IOException {
    Path file = options.environment().path(name).toAbsolutePath();
    require(data == null || backup == null, "give --data or --backup, not both");
    require(
        data != null || (positions.isEmpty() && !allowsLoss),
        "--positions and --allow-loss need --data");
    require(
        key == null || backup != null,
        "a key only decrypts --backup; etcd reads no encrypted file");
    require(!Files.isDirectory(file), file + " is a folder; name a file");
    require(
        force || !Files.exists(file),
        file + " already exists; choose another name, or replace it with --force");
    Path folder = Objects.requireNonNull(file.getParent());
    require(Files.isDirectory(folder), "the folder " + folder + " does not exist; create it first");
    String rootBcrypt =
        passwordFile == null ? null : hashOf(passwordIn(options.environment().path(passwordFile)));
    try (Scratch scratch = new Scratch(folder)) {
      options.progress("reading and checking the state …");
      try (Store store = read(options, key, cluster, scratch).open();
          Store snapshot = store.snapshot()) {
        EtcdUsers.Export users = EtcdExport.usersOf(snapshot, rootBcrypt);
        if (users.isRootLocked()) {
          users = EtcdExport.usersOf(snapshot, hashOf(askForPassword(options)));
        }
        boolean isFinal = data != null && !allowsLoss;
        try (EtcdExport export = new EtcdExport(snapshot, users.users(), isFinal, () -> {})) {
          options.progress("writing %,d bytes …".formatted(export.bytes()));
          DurableFiles.replace(file, scratch.resolve("file"), export::writeTo);
          show(options, file, export, users);
        }
      }
    }
  }

  private StateBuilder read(
      GlobalOptions options, @Nullable BackupKey key, Cluster cluster, Scratch scratch)
      throws IOException {
    StateBuilder state = StateBuilder.in(scratch.resolve("state"));
    if (data != null) {
      new FinalState(options.environment().path(data), scratch.resolve("log"))
          .into(state, positions, allowsLoss);
      return state;
    }
    Path saved = scratch.resolve("backup");
    if (backup == null) {
      cluster.saveTo(saved);
      options.warn(
          "the cluster still runs, so the file lacks its later writes; to lose none, stop all nodes and use --data");
    }
    try (BackupFile source =
        BackupFile.open(backup == null ? saved : options.environment().path(backup), key)) {
      source.into(state);
    }
    Files.deleteIfExists(saved);
    return state;
  }

  private static void show(
      GlobalOptions options, Path file, EtcdExport export, EtcdUsers.Export access) {
    List<String> losses =
        Stream.concat(export.losses().stream(), access.losses().stream()).toList();
    EtcdUsers users = access.users();
    options.show(
        () ->
            Json.object()
                .put("file", file.toString())
                .put("revision", export.revision())
                .put("compacted_revision", export.compactedRevision())
                .put("users", users.users().size())
                .put("authentication", users.isEnabled())
                .put("bytes", export.bytes())
                .put("losses", losses),
        () ->
            "wrote %s: revision %d, history from %d, authentication %s, %,d bytes%n"
                    .formatted(
                        file,
                        export.revision(),
                        Math.max(1, export.compactedRevision()),
                        users.isEnabled() ? "enabled" : "disabled",
                        export.bytes())
                + (losses.isEmpty()
                    ? ""
                    : "what cannot go along:\n  " + String.join("\n  ", losses) + "\n")
                + "restore this one file on every member with 'etcdutl snapshot restore'\n");
  }

  private static String passwordIn(Path file) throws IOException {
    List<String> lines = SecretFile.lines(file);
    require(
        lines.size() == 1,
        file + " has " + lines.size() + " lines; expected one with the password");
    return lines.getFirst();
  }

  private static String askForPassword(GlobalOptions options) {
    Console terminal = options.environment().isTerminal() ? System.console() : null;
    if (terminal == null) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "root has no password that etcd can check, so nobody could manage its users; give it a new one with --root-password-file");
    }
    char[] typed =
        terminal.readPassword("root has no password that etcd can check. New password: ");
    if (typed == null
        || typed.length == 0
        || !Arrays.equals(typed, terminal.readPassword("Repeat it: "))) {
      throw new CommandFailed(
          ExitCode.USAGE, "the passwords are empty or differ; nothing was written");
    }
    return new String(typed);
  }

  private static String hashOf(String password) {
    require(
        password.getBytes(StandardCharsets.UTF_8).length <= Bcrypt.MOST_BYTES,
        "etcd takes passwords of at most " + Bcrypt.MOST_BYTES + " bytes; choose a shorter one");
    return Bcrypt.hash(password, BCRYPT_COST);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CommandFailed(ExitCode.USAGE, otherwise);
    }
  }
}
