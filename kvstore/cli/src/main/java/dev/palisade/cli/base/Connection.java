package dev.palisade.cli.base;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.PalisadeException;
import dev.palisade.internal.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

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
    login(options, endpoints).ifPresent(login -> login(builder, login));
    // A traced script passes its span in this variable.
    String traceParent = options.environment().variables().getOrDefault("TRACEPARENT", "");
    builder.traceParent(() -> traceParent);
    return builder;
  }

  /**
   * The token or NAME:PASSWORD to show to these endpoints; empty if the certificate is enough.
   *
   * <p>Spaces at the end may belong to the password, or come from the way the file was saved, as by
   * {@code echo} on Windows. Only the cluster can tell, so for such a file this asks it.
   *
   * @throws PalisadeException if the cluster is asked and does not answer
   */
  public static Optional<String> login(GlobalOptions options, List<String> endpoints) {
    return options.loginLine().map(line -> accepted(readingsOf(line), options, endpoints));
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

  private static List<String> readingsOf(String line) {
    return line.contains(":")
        ? Stream.of(line.strip(), line.stripLeading()).distinct().toList()
        : List.of(line.strip());
  }

  /** The first login that the cluster accepts; if it refuses all, the first. */
  private static String accepted(
      List<String> logins, GlobalOptions options, List<String> endpoints) {
    if (logins.size() == 1) {
      return logins.getFirst();
    }
    PalisadeException unanswered = null;
    for (String login : logins) {
      PalisadeClientBuilder builder = withoutLogin(options, endpoints);
      login(builder, login);
      try (PalisadeClient client = builder.build()) {
        if (login.startsWith(client.roles().whoAmI().name() + ":")) {
          return login;
        }
      } catch (AccessDeniedException wrongPassword) {
        // The next one may be right.
      } catch (PalisadeException e) {
        unanswered = e;
      }
    }
    if (unanswered != null) {
      throw unanswered; // A guess would report a right password as wrong.
    }
    return logins.getFirst();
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
