package dev.palisade.kv.server.bootstrap;

import dev.palisade.tls.Tls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** Recognizes etcd by the page {@code /version} of its port for peers. */
final class EtcdProbe {
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int MOST_BYTES = 256;
  private static final Pattern VERSION = Pattern.compile("\"etcdserver\":\"([\\w.+-]+)\"");

  private EtcdProbe() {}

  /** Empty if no etcd answers at this {@code HOST:PORT}. */
  static Optional<String> versionAt(String peer, @Nullable Tls tls) {
    try {
      URI page = URI.create((tls == null ? "http://" : "https://") + peer + "/version");
      HttpURLConnection connection =
          (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
      if (tls != null && connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(tls.toPages().getSocketFactory());
      }
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      try (InputStream body = connection.getInputStream()) {
        return VERSION
            .matcher(new String(body.readNBytes(MOST_BYTES), StandardCharsets.UTF_8))
            .results()
            .map(found -> found.group(1))
            .findFirst();
      } finally {
        connection.disconnect();
      }
    } catch (IOException | IllegalArgumentException notEtcd) {
      return Optional.empty();
    }
  }
}
