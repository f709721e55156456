package dev.palisade.guards.objects;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An object store over HTTP, with the headers of S3. Requests are sent as they are, or signed by
 * the function that is given. Safe for many threads.
 *
 * <p>A key is the object's name as it is, not part of a URL: this class encodes it. A key that a
 * store could take for another one is refused with an {@link IllegalArgumentException}: one with a
 * backslash, half of a surrogate pair, or a part that is empty, {@code .} or {@code ..}.
 */
public final class HttpObjectStore implements ObjectStore {
  /** Where an object carries its token. */
  public static final String TOKEN_HEADER = "x-amz-meta-palisade-token";

  private static final Duration CONNECT = Duration.ofSeconds(5);

  private final HttpClient http = HttpClient.newBuilder().connectTimeout(CONNECT).build();
  private final URI bucket;
  private final Duration timeout;
  private final UnaryOperator<HttpRequest> signer;

  /**
   * @param bucket ends with a slash; keys follow it
   * @param timeout how long a request may take
   * @param signer adds what the store requires, such as an Authorization header. The path of the
   *     request is already encoded; sign it as it is
   */
  public HttpObjectStore(URI bucket, Duration timeout, UnaryOperator<HttpRequest> signer) {
    if (!bucket.toString().endsWith("/")) {
      throw new IllegalArgumentException("the bucket must end with a slash, was " + bucket);
    }
    if (bucket.getRawQuery() != null || bucket.getRawFragment() != null) {
      throw new IllegalArgumentException(
          "the bucket must have no query and no fragment, was " + bucket);
    }
    this.bucket = bucket.normalize();
    this.timeout = timeout;
    this.signer = signer;
  }

  @Override
  public Optional<Stored> head(String key) throws IOException {
    HttpRequest head = request(key).method("HEAD", HttpRequest.BodyPublishers.noBody()).build();
    HttpResponse<Void> response = send(head);
    if (response.statusCode() == 404) {
      return Optional.empty();
    }
    if (response.statusCode() == 403) {
      throw new ForbiddenException(
          "HEAD "
              + key
              + ": status 403; check the signature and the permissions s3:GetObject and"
              + " s3:ListBucket, without which S3 answers 403 for a missing object");
    }
    if (response.statusCode() != 200) {
      throw new IOException("HEAD " + key + ": status " + response.statusCode());
    }
    String version =
        response
            .headers()
            .firstValue("etag")
            .orElseThrow(() -> new IOException("HEAD " + key + ": no ETag"));
    String token = response.headers().firstValue(TOKEN_HEADER).orElse("0");
    try {
      return Optional.of(new Stored(version, Long.parseLong(token)));
    } catch (NumberFormatException garbled) {
      throw new IOException(
          "HEAD " + key + ": invalid " + TOKEN_HEADER + " '" + token + "'; expected a number",
          garbled);
    }
  }

  @Override
  public Answer put(String key, byte[] content, long token, Optional<String> expected)
      throws IOException {
    HttpRequest.Builder put =
        request(key)
            .header(TOKEN_HEADER, Long.toString(token))
            .PUT(HttpRequest.BodyPublishers.ofByteArray(content));
    if (expected.isPresent()) {
      put.header("If-Match", expected.get());
    } else {
      put.header("If-None-Match", "*");
    }
    int status;
    try {
      status = send(put.build()).statusCode();
    } catch (IOException noAnswer) {
      return Answer.UNKNOWN;
    }
    if (status >= 200 && status < 300) {
      return Answer.STORED;
    }
    if (status == 412 || (status == 404 && expected.isPresent())) {
      return Answer.LOST;
    }
    if (status == 409 || status == 429 || status >= 500) {
      return Answer.UNKNOWN;
    }
    String failure = "PUT " + key + ": status " + status;
    throw status == 403 ? new ForbiddenException(failure) : new IOException(failure);
  }

  private HttpRequest.Builder request(String key) {
    return HttpRequest.newBuilder(URI.create(bucket + KeyPaths.encode(key))).timeout(timeout);
  }

  private HttpResponse<Void> send(HttpRequest request) throws IOException {
    try {
      return http.send(signer.apply(request), HttpResponse.BodyHandlers.discarding());
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupt);
    }
  }
}
