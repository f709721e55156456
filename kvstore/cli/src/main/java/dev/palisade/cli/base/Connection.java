package dev.palisade.cli.base;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.internal.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** How commands reach the cluster and its nodes. */
public final class Connection {
  private Connection() {}

  /** Opens a client for one call, and closes it again. */
  public static <T> T call(GlobalOptions options, Function<PalisadeClient, T> call) {
    try (PalisadeClient client = open(options)) {
      return call.apply(client);
    }
  }

  /** A client with the user's endpoints, timeout and identity; it connects when first used. */
  public static PalisadeClient open(GlobalOptions options) {
    return builder(options).build();
  }

  /** The same, for commands that need more settings. */
  public static PalisadeClientBuilder builder(GlobalOptions options) {
    return builder(options, options.endpoints());
  }

  /** The same, for other endpoints than the user's. */
  public static PalisadeClientBuilder builder(GlobalOptions options, List<String> endpoints) {
    PalisadeClientBuilder builder = withoutLogin(options, endpoints);
    options.login().ifPresent(login -> login(builder, login));
    // A traced script passes its span in this variable.
    String traceParent = options.environment().variables().getOrDefault("TRACEPARENT", "");
    builder.traceParent(() -> traceParent);
    return builder;
  }

  private static PalisadeClientBuilder withoutLogin(GlobalOptions options, List<String> endpoints) {
    Optional<TlsFiles> files = options.tls();
    PalisadeClientBuilder builder =
        builder(endpoints, options.timeout(), files.map(TlsFiles::folder));
    if (files.isPresent() && files.get().folder() == null) {
      TlsFiles.Pair own = files.get().own();
      builder.tls(
          files.get().authorities(),
          own == null ? null : own.certificate(),
          own == null ? null : own.key());
    }
    return builder;
  }

  /** Logs in with a token, or with a name and a password, separated by a colon. */
  private static void login(PalisadeClientBuilder builder, String login) {
    int colon = login.indexOf(':');
    if (colon < 0) {
      builder.token(login);
    } else {
      builder.password(login.substring(0, colon), login.substring(colon + 1));
    }
  }

  /**
   * A client for these endpoints.
   *
   * @param timeout of each call
   * @param tls the folder with the identity to show; empty for connections without TLS
   */
  public static PalisadeClientBuilder builder(
      List<String> endpoints, Duration timeout, Optional<Path> tls) {
    PalisadeClientBuilder builder = PalisadeClient.builder().endpoints(endpoints).timeout(timeout);
    tls.ifPresent(builder::tls);
    return builder;
  }
}
