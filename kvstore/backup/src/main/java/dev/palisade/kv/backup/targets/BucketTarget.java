package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.utils.Md5Utils;

/** Objects in a bucket of a server with S3's API. It needs no conditional writes. Thread-safe. */
final class BucketTarget implements ArchiveTarget {
  private static final Duration HEDGE_AFTER = Duration.ofSeconds(1);
  private static final Duration MOST_SILENCE = Duration.ofSeconds(20);

  private final S3Address address;
  private final BucketCredentials credentials;
  private final S3Client client;
  private final BucketListings listings;

  // A server may write slowly and read fast.
  private final HedgedCalls puts = new HedgedCalls(HEDGE_AFTER, MOST_SILENCE);
  private final HedgedCalls others = new HedgedCalls(HEDGE_AFTER, MOST_SILENCE);

  BucketTarget(S3Address address, Map<String, String> variables, boolean isInsecure) {
    this.address = address;
    try {
      credentials = BucketCredentials.of(address, variables);
      client = S3Clients.open(address, credentials, variables, isInsecure);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    listings = new BucketListings(address, this::ask);
  }

  @Override
  public void warmUp() {
    byte[] content = new byte[1];
    PutObjectRequest request =
        putOf("warm-up", content)
            .overrideConfiguration(dry -> dry.putExecutionAttribute(S3Clients.DRY_RUN, true))
            .build();
    try {
      client.putObject(request, bodyOf(content, () -> {}));
    } catch (SdkException expected) {
      // A dry run ends so.
    }
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    PutObjectRequest request = putOf(name, content).build();
    call(name, puts, progress -> client.putObject(request, bodyOf(content, progress)));
  }

  /** Object Lock demands a checksum, and MD5 is the one that every server knows. */
  private PutObjectRequest.Builder putOf(String name, byte[] content) {
    return PutObjectRequest.builder()
        .bucket(address.bucket())
        .key(keyOf(name))
        .contentMD5(Md5Utils.md5AsBase64(content));
  }

  private static RequestBody bodyOf(byte[] content, Runnable progress) {
    return RequestBody.fromContentProvider(
        () -> new ReportingStream(new ByteArrayInputStream(content), progress),
        content.length,
        "application/octet-stream");
  }

  @Override
  public byte[] get(String name) throws IOException {
    return call(name, others, progress -> download(name, progress));
  }

  private byte[] download(String name, Runnable progress) throws IOException {
    try (var answer = client.getObject(get -> get.bucket(address.bucket()).key(keyOf(name)))) {
      InputStream in = new ReportingStream(answer, progress);
      Long announced = answer.response().contentLength();
      if (announced == null) {
        return in.readNBytes(MOST_BYTES);
      }
      byte[] bytes = new byte[Math.clamp(announced.longValue(), 0, MOST_BYTES)];
      if (in.readNBytes(bytes, 0, bytes.length) < bytes.length) {
        throw new IOException("the connection broke");
      }
      return bytes;
    }
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    return listings.objects(folder, after, most);
  }

  @Override
  public List<String> folders() throws IOException {
    return listings.folders();
  }

  /** It names no version, so under Object Lock it succeeds too, and only hides the object. */
  @Override
  public void delete(String name) throws IOException {
    try {
      call(
          name,
          others,
          _ -> client.deleteObject(delete -> delete.bucket(address.bucket()).key(keyOf(name))));
    } catch (Archive.DamagedException missing) {
      // Unlike Amazon's, some servers report an object that is already gone.
    }
  }

  private String keyOf(String name) {
    return address.prefix() + name;
  }

  private String placeOf(String name) {
    return "s3://" + address.bucket() + "/" + keyOf(name);
  }

  private <T> T ask(String name, Function<S3Client, T> request) throws IOException {
    return call(name, others, _ -> request.apply(client));
  }

  private <T> T call(String name, HedgedCalls calls, HedgedCalls.Request<T> request)
      throws IOException {
    try {
      return calls.call(request);
    } catch (ExecutionException e) {
      throw failureOf(name, Objects.requireNonNullElse(e.getCause(), e), calls.equals(puts));
    } catch (TimeoutException e) {
      throw new IOException(placeOf(name) + ": " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(placeOf(name) + ": interrupted", e);
    }
  }

  private IOException failureOf(String name, Throwable cause, boolean isPut) {
    if (cause instanceof NoSuchKeyException) {
      return new Archive.DamagedException(name, "is missing");
    }
    String message = placeOf(name) + ": " + cause.getMessage() + BucketErrors.advice(cause, isPut);
    if (isPut && BucketErrors.isFull(cause)) {
      return new Archive.FullException(message);
    }
    String ofKeys = credentials.problem();
    return new IOException(message + (ofKeys.isEmpty() ? "" : "; " + ofKeys));
  }

  @Override
  public void close() {
    client.close();
  }

  private static final class ReportingStream extends FilterInputStream {
    private final Runnable progress;

    ReportingStream(InputStream in, Runnable progress) {
      super(in);
      this.progress = progress;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      progress.run();
      return in.read(into, offset, length);
    }
  }
}
