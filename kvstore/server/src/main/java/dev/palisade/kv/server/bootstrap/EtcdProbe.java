package dev.palisade.kv.server.bootstrap;

import dev.palisade.internal.tls.Tls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes etcd by the page {@code /version} of its port for peers. */
final class EtcdProbe {
  private static final int TIMEOUT_SECONDS = 3;
  private static final int MOST_BYTES = 256;
  private static final Pattern VERSION = Pattern.compile("\"etcdserver\":\"([\\w.+-]+)\"");

  private EtcdProbe() {}

  /** Empty if no etcd answers at this {@code HOST:PORT}. */
  static Optional<String> versionAt(String peer, @Nullable Tls tls) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY);
    HttpClient client = (tls == null ? builder : builder.sslContext(tls.toPages())).build();
    try {
      URI page = URI.create((tls == null ? "http://" : "https://") + peer + "/version");
      String body =
          client
              .sendAsync(
                  HttpRequest.newBuilder(page).build(),
                  BodyHandlers.limiting(BodyHandlers.ofString(), MOST_BYTES))
              .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .body();
      return VERSION.matcher(body).results().map(found -> found.group(1)).findFirst();
    } catch (ExecutionException | TimeoutException | IllegalArgumentException notEtcd) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      client.shutdownNow();
    }
  }
}
