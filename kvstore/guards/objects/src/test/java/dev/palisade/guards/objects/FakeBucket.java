package dev.palisade.guards.objects;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bucket over HTTP that keeps the conditions of S3, or breaks them when a test says so. As in S3,
 * an ETag is the MD5 of the content.
 */
public final class FakeBucket implements AutoCloseable {
  private record Content(String text, String version, String token) {}

  /** What happens to the next writes, instead of the ordinary. */
  enum Fault {
    /** 409 without writing, as S3 answers two conditional writes at once. */
    CONFLICT,
    /** Written, but answered with 500. */
    WRITTEN_AND_FAILED,
    /** Deleted by somebody just before. */
    DELETED
  }

  private final HttpServer server;
  private final Map<String, Content> objects = new LinkedHashMap<>();
  private final Deque<Fault> faults = new ArrayDeque<>();
  private boolean ignoresConditions;
  private boolean isEachEtagNew;
  private boolean dropsTokens;
  private String allowedPrefix = "";
  private int writes;

  /** Starts it, empty. */
  public FakeBucket() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/bucket/", this::serve);
    server.start();
  }

  /** Its URL, with a slash at the end. */
  public URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/bucket/");
  }

  synchronized void next(Fault fault) {
    faults.add(fault);
  }

  synchronized void ignoreConditions() {
    ignoresConditions = true;
  }

  /** Answers 403 for all other keys. */
  public synchronized void allowOnly(String prefix) {
    allowedPrefix = prefix;
  }

  /** Writes an object as a program without the guard does. */
  public synchronized void putWithoutToken(String key, String text) {
    objects.put("/bucket/" + key, new Content(text, '"' + md5(text) + '"', "0"));
  }

  /** From now on, objects seem to have no token. */
  public synchronized void dropTokens() {
    dropsTokens = true;
  }

  /** As S3 does if it encrypts with a KMS key. */
  synchronized void giveEachWriteANewEtag() {
    isEachEtagNew = true;
  }

  /** The content of an object. */
  public synchronized String text(String key) {
    return Objects.requireNonNull(objects.get("/bucket/" + key)).text();
  }

  private synchronized void serve(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath();
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (!key.startsWith("/bucket/" + allowedPrefix)) {
      exchange.sendResponseHeaders(403, -1);
      exchange.close();
      return;
    }
    int status =
        exchange.getRequestMethod().equals("HEAD")
            ? head(exchange, objects.get(key))
            : put(exchange, key, new String(body, StandardCharsets.UTF_8));
    exchange.sendResponseHeaders(status, -1);
    exchange.close();
  }

  private int head(HttpExchange exchange, @Nullable Content content) {
    if (content == null) {
      return 404;
    }
    exchange.getResponseHeaders().add("ETag", content.version());
    if (!dropsTokens) {
      exchange.getResponseHeaders().add(HttpObjectStore.TOKEN_HEADER, content.token());
    }
    return 200;
  }

  private int put(HttpExchange exchange, String key, String text) {
    Fault fault = faults.poll();
    if (fault == Fault.CONFLICT) {
      return 409;
    }
    if (fault == Fault.DELETED) {
      objects.remove(key);
    }
    Content old = objects.get(key);
    String expected = exchange.getRequestHeaders().getFirst("If-Match");
    if (!ignoresConditions) {
      if (expected != null && old == null) {
        return 404;
      }
      if (!Objects.equals(expected, old == null ? null : old.version())) {
        return 412;
      }
    }
    String token = exchange.getRequestHeaders().getFirst(HttpObjectStore.TOKEN_HEADER);
    writes++;
    String etag = md5(isEachEtagNew ? text + writes : text);
    objects.put(key, new Content(text, '"' + etag + '"', token));
    return fault == Fault.WRITTEN_AND_FAILED ? 500 : 200;
  }

  private static String md5(String text) {
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      return HexFormat.of().formatHex(md5.digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("this JDK has no MD5", missing);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
