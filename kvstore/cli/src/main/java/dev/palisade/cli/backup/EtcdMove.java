package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.migration.database.KeyCensus;
import dev.palisade.kv.migration.live.EtcdSource;
import dev.palisade.kv.migration.live.LiveCopy;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options and the output of a {@link LiveCopy}. */
final class EtcdMove {

  @Parameters(paramLabel = "FILE", description = "Where to save the backup.")
  private String name = "";

  @Option(
      names = "--dry-run",
      description = "Convert the data and list what exceeds the limits, but save nothing.")
  private boolean isDry;

  @Mixin private EtcdOptions etcd = new EtcdOptions();

  void run(GlobalOptions options, @Nullable BackupKey key) throws IOException {
    Path file = options.environment().path(name);
    if (Files.exists(file) && !isDry) {
      throw new CommandFailed(ExitCode.USAGE, file + " already exists; choose another name");
    }
    try (EtcdSource source = etcd.connect(options.environment())) {
      etcd.logIn(source, options.environment());
      try (Scratch scratch = new Scratch(Objects.requireNonNull(file.getParent()))) {
        LiveCopy.Administrator user = () -> etcd.asAdministrator(source, options.environment());
        LiveCopy copy = new LiveCopy(source, user, options::progress, options::warn);
        LiveCopy.Result result = copy.run(scratch.resolve(""), isDry ? null : file, key);
        show(result.census(), result.laterRevisions(), file, options);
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

  private void show(KeyCensus census, long later, Path file, GlobalOptions options) {
    if (isDry && Files.exists(file)) {
      options.warn(file + " already exists; the move needs another name");
    }
    options.show(
        () ->
            EtcdFile.jsonOf(census)
                .put("file", isDry ? null : file.toString())
                .put("later_revisions", later),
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
