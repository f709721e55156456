package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.base.SecretFile;
import dev.palisade.kv.backup.file.BackupKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the key of encrypted backups is. */
public final class KeyFile {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "Encrypt the backup, or decrypt it, with the key in this file: 64 hexadecimal digits, as"
              + " 'openssl rand -hex 32' prints them. Default: no encryption.")
  private @Nullable String name;

  @Option(
      names = "--key-command",
      paramLabel = "COMMAND",
      description =
          "Like --key-file, but this shell command prints the key, for example from a vault.")
  private @Nullable String command;

  /**
   * The key; null if the user gave none.
   *
   * @throws CommandFailed if the file or the command gives none
   */
  @Nullable BackupKey read(GlobalOptions options) {
    if (name != null && command != null) {
      throw new CommandFailed(ExitCode.USAGE, "give --key-file or --key-command, not both");
    }
    if (name == null) {
      return command == null ? null : run(command, options);
    }
    try {
      Path file = options.environment().path(name);
      return keyOf(SecretFile.lines(file), file.toString());
    } catch (IOException e) {
      throw new CommandFailed(ExitCode.USAGE, "cannot use --key-file: " + Reasons.of(e));
    }
  }

  boolean isGiven() {
    return name != null || command != null;
  }

  private static BackupKey keyOf(List<String> lines, String source) throws IOException {
    byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    return BackupKey.read(new ByteArrayInputStream(text), source);
  }

  /** The command shares the terminal, so that it can ask for a password. */
  private static BackupKey run(String command, GlobalOptions options) {
    try {
      Process process =
          new ProcessBuilder("/bin/sh", "-c", command)
              .directory(options.environment().path(".").toFile())
              .inheritIO()
              .redirectOutput(ProcessBuilder.Redirect.PIPE)
              .start();
      BackupKey key;
      try (InputStream output = process.getInputStream()) {
        key = keyOf(SecretFile.lines(output, "its output"), "its output");
      }
      int exitCode = process.onExit().join().exitValue();
      if (exitCode != 0) {
        throw new IOException("it exited with " + exitCode);
      }
      return key;
    } catch (IOException e) {
      throw new CommandFailed(ExitCode.USAGE, "cannot use --key-command: " + Reasons.of(e));
    }
  }
}
