package dev.palisade.cli.base;

import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCertificates;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.cli.output.Table;
import dev.palisade.internal.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options of every command, and the environment that it runs in. */
public final class GlobalOptions {
  /** The output format of a result. */
  public enum Format {
    table,
    json
  }

  private static final String DEFAULT_FOLDER = ".palisade";

  private final CommandEnvironment environment;

  @Option(
      names = {"-o", "--output"},
      scope = ScopeType.INHERIT,
      paramLabel = "FORMAT",
      description = "How to show the result: ${COMPLETION-CANDIDATES}.")
  private @Nullable Format format;

  @Option(
      names = "--endpoints",
      scope = ScopeType.INHERIT,
      paramLabel = "HOST:PORT,…",
      description =
          "Client addresses or URLs of the nodes. Default: $PALISADE_ENDPOINTS, otherwise the local"
              + " cluster of --dir.")
  private @Nullable String endpoints;

  @Option(
      names = "--dir",
      scope = ScopeType.INHERIT,
      paramLabel = "FOLDER",
      description = "Folder of the local cluster. Default: $PALISADE_DIR, otherwise ./.palisade.")
  private @Nullable String folder;

  @Mixin private final TlsOptions tls;

  @Option(
      names = "--login",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description =
          "Log in with the token, or NAME:PASSWORD, in this file. Default:"
              + " $PALISADE_LOGIN, otherwise the certificate of --tls alone.")
  private @Nullable String login;

  @Option(
      names = "--timeout",
      scope = ScopeType.INHERIT,
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long a call may take, for example 500ms or 10s. Default: 5s.")
  private Duration timeout = Duration.ofSeconds(5);

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Show stack traces of errors.")
  private boolean debug;

  /** The options of a command that runs in this environment. */
  public GlobalOptions(CommandEnvironment environment) {
    this.environment = environment;
    tls = new TlsOptions(environment);
  }

  /** The environment of the command. */
  public CommandEnvironment environment() {
    return environment;
  }

  /** The requested format, if any. */
  public Optional<Format> format() {
    return Optional.ofNullable(format);
  }

  /** Whether the user wants JSON. */
  public boolean wantsJson() {
    return format == Format.json;
  }

  /** How long a call may take. */
  public Duration timeout() {
    return timeout;
  }

  /** Whether stack traces are wanted. */
  public boolean debug() {
    return debug;
  }

  /** Folder of the local cluster. */
  public Path folder() {
    if (folder != null && folder.isEmpty()) {
      // An unset variable must not point 'cluster down --wipe' at the default cluster.
      throw new CommandFailed(ExitCode.USAGE, "--dir is empty; name a folder, or leave it out");
    }
    String chosen = folder != null ? folder : environment.variables().get("PALISADE_DIR");
    return environment.path(chosen == null || chosen.isEmpty() ? DEFAULT_FOLDER : chosen);
  }

  /** The value of {@code --tls}, if it was given to a server. */
  public Optional<String> namedTls() {
    return tls.ofServer();
  }

  /** The certificates to trust and to show to the nodes; empty for connections without TLS. */
  public Optional<TlsFiles> tls() {
    return tls.files(
            () -> namesEndpoints() ? Optional.empty() : LocalCertificates.ofClient(folder()))
        .or(() -> hasEndpointWith("https://") ? Optional.of(TlsFiles.NONE) : Optional.empty());
  }

  /** The file with the login, if there is one. */
  public Optional<Path> loginFile() {
    String chosen = login != null ? login : environment.variables().get("PALISADE_LOGIN");
    return Optional.ofNullable(chosen).filter(file -> !file.isEmpty()).map(environment::path);
  }

  /** As {@link #login}, with the spaces around it. */
  Optional<String> loginLine() {
    Path file = loginFile().orElse(null);
    if (file == null) {
      return Optional.empty();
    }
    String first;
    try {
      first = SecretFile.lines(file).stream().findFirst().orElse("");
    } catch (IOException e) {
      throw new CommandFailed(ExitCode.USAGE, "cannot read --login: " + Reasons.of(e));
    }
    if (first.isEmpty()) {
      throw new CommandFailed(
          ExitCode.USAGE, "--login " + file + " is empty; expected a token or NAME:PASSWORD");
    }
    return Optional.of(first);
  }

  /** Whether endpoints were named, by option or environment. */
  public boolean namesEndpoints() {
    return endpoints != null || environment.variables().containsKey("PALISADE_ENDPOINTS");
  }

  /**
   * The client endpoints of the cluster, as HOST:PORT.
   *
   * @throws CommandFailed if none is named and there is no local cluster
   */
  public List<String> endpoints() {
    String named = namedEndpoints();
    if (named != null) {
      requireOneScheme();
      return parseEndpoints(named);
    }
    try {
      return ClusterFile.read(folder())
          .map(ClusterFile::clientEndpoints)
          .orElseThrow(
              () ->
                  new CommandFailed(
                      ExitCode.USAGE,
                      "no cluster found in "
                          + folder()
                          + "; start one with 'palisade cluster up', or name nodes with"
                          + " --endpoints HOST:PORT,…"));
    } catch (IOException e) {
      throw new CommandFailed(ExitCode.ERROR, Reasons.of(e));
    }
  }

  /** The variables with which another command reaches the same cluster as the same user. */
  public Map<String, String> asVariables() {
    Map<String, String> variables = new TreeMap<>();
    String scheme = hasEndpointWith("https://") ? "https://" : "";
    variables.put("PALISADE_ENDPOINTS", scheme + String.join("," + scheme, endpoints()));
    Map<String, Optional<Path>> files = new TreeMap<>(TlsOptions.variables(tls()));
    files.put("PALISADE_LOGIN", loginFile());
    files.forEach(
        (variable, path) -> {
          // An empty option overrides the caller's variable, for that command too.
          if (path.isPresent() || environment.variables().containsKey(variable)) {
            variables.put(variable, path.map(Path::toString).orElse(""));
          }
        });
    return variables;
  }

  private @Nullable String namedEndpoints() {
    return endpoints != null ? endpoints : environment.variables().get("PALISADE_ENDPOINTS");
  }

  private boolean hasEndpointWith(String scheme) {
    return namedEndpoints() instanceof String named && named.contains(scheme);
  }

  private void requireOneScheme() {
    if (hasEndpointWith("http://") && tls().isPresent()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "cannot use TLS with the http URL in '%s'; use https for all, or no certificates"
              .formatted(namedEndpoints()));
    }
  }

  private static List<String> parseEndpoints(String named) {
    List<String> parsed =
        Arrays.stream(named.split(",", -1))
            .map(String::strip)
            .filter(e -> !e.isEmpty())
            .map(e -> e.replaceFirst("^https?://([^/]*)/?$", "$1"))
            .toList();
    for (String endpoint : parsed) {
      if (!endpoint.matches(".+:[0-9]{1,5}")) {
        throw new CommandFailed(
            ExitCode.USAGE,
            "invalid endpoint '" + endpoint + "'; expected HOST:PORT, for example db1:7002");
      }
      int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
      if (port < 1 || port > 65_535) {
        throw new CommandFailed(
            ExitCode.USAGE,
            "invalid port %d in endpoint '%s'; expected 1 to 65535".formatted(port, endpoint));
      }
    }
    if (parsed.isEmpty()) {
      throw new CommandFailed(
          ExitCode.USAGE, "no endpoint in '" + named + "'; expected HOST:PORT,…");
    }
    return parsed;
  }

  /**
   * Writes a result: as JSON if the user wants it, otherwise as text. Like the methods for standard
   * error below, it escapes control codes.
   */
  public void show(Supplier<Json> json, Supplier<String> text) {
    if (wantsJson()) {
      environment.out().println(json.get());
    } else {
      environment.out().print(RawText.printableLines(text.get()));
    }
    environment.out().flush();
  }

  /** The table, with long cells cut to the width of the terminal, if there is one. */
  public Table fit(Table table) {
    return table.fit(environment.terminalColumns());
  }

  /** Writes a note to standard error, so that it is not part of the result. */
  public void note(String line) {
    if (!wantsJson()) {
      environment.out().flush();
      environment.err().println(RawText.printable(line));
    }
  }

  /** Writes a warning to standard error. Unlike a note, it also reaches a caller who wants JSON. */
  public void warn(String text) {
    environment.out().flush();
    environment
        .err()
        .println(
            wantsJson()
                ? Json.object().put("warning", text)
                : "palisade: " + RawText.printable(text));
  }

  /** Writes a line about progress, if there is a terminal. */
  public void progress(String line) {
    if (environment.isTerminal()) {
      environment.err().println(RawText.printable(line));
    }
  }
}
