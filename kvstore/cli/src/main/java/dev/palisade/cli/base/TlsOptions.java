package dev.palisade.cli.base;

import dev.palisade.internal.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that name a client's certificates: a folder, or single files. */
final class TlsOptions {
  private static final String FOLDER = "PALISADE_TLS";
  private static final String CA = "PALISADE_TLS_CA";
  private static final String CERT = "PALISADE_TLS_CERT";
  private static final String KEY = "PALISADE_TLS_KEY";

  private final CommandEnvironment environment;

  @Option(
      names = "--tls",
      scope = ScopeType.INHERIT,
      paramLabel = "FOLDER",
      description =
          "Connect over TLS: folder with a certificate (tls.crt), its key (tls.key) and the CAs to"
              + " trust (ca.crt). Default: $PALISADE_TLS, otherwise the one that the local cluster"
              + " of --dir has, if any.")
  private @Nullable String folder;

  @Option(
      names = "--tls-ca",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "In place of --tls: the CAs to trust. Default: $PALISADE_TLS_CA.")
  private @Nullable String authorities;

  @Option(
      names = "--tls-cert",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "In place of --tls: the certificate to show. Default: $PALISADE_TLS_CERT.")
  private @Nullable String certificate;

  @Option(
      names = "--tls-key",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "The key of --tls-cert. Default: $PALISADE_TLS_KEY.")
  private @Nullable String key;

  TlsOptions(CommandEnvironment environment) {
    this.environment = environment;
  }

  /** The value of {@code --tls} for a server, which must not ignore the other options silently. */
  Optional<String> ofServer() {
    if (namesFile()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--tls-ca, --tls-cert and --tls-key are for clients; give a node --trusted-ca-file, --cert-file and --key-file");
    }
    return Optional.ofNullable(folder);
  }

  /**
   * Options override variables. Among the variables, the folder overrides single files.
   *
   * @param standard the folder if nothing is named
   */
  Optional<TlsFiles> files(Supplier<Optional<Path>> standard) {
    if (folder != null && namesFile()) {
      throw new CommandFailed(
          ExitCode.USAGE, "give either --tls, or --tls-ca, --tls-cert and --tls-key");
    }
    Optional<Path> named = Optional.ofNullable(path(folder, FOLDER));
    if (folder != null || (named.isPresent() && !namesFile())) {
      return named.map(TlsFiles::ofClientFolder);
    }
    TlsFiles single = TlsFiles.of(path(authorities, CA), path(certificate, CERT), path(key, KEY));
    if (!single.equals(TlsFiles.NONE)) {
      return Optional.of(single);
    }
    return (environment.variables().containsKey(FOLDER) ? named : standard.get())
        .map(TlsFiles::ofClientFolder);
  }

  /** The variables that name these files. */
  static Map<String, Optional<Path>> variables(Optional<TlsFiles> files) {
    Optional<TlsFiles> single = files.filter(each -> each.folder() == null);
    return Map.of(
        FOLDER,
        files.map(TlsFiles::folder),
        CA,
        single.map(TlsFiles::authorities),
        CERT,
        single.map(TlsFiles::own).map(TlsFiles.Pair::certificate),
        KEY,
        single.map(TlsFiles::own).map(TlsFiles.Pair::key));
  }

  private boolean namesFile() {
    return authorities != null || certificate != null || key != null;
  }

  private @Nullable Path path(@Nullable String option, String variable) {
    String chosen = option != null ? option : environment.variables().getOrDefault(variable, "");
    return chosen.isEmpty() ? null : environment.path(chosen);
  }
}
