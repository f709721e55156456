package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * Objects in a bucket of a server with S3's API. It needs no conditional writes. One caller at a
 * time.
 */
final class BucketTarget implements ArchiveTarget {
  private static final Duration SILENCE = Duration.ofSeconds(10);
  private static final long CALL_SECONDS = 60;
  private static final long LISTING_SECONDS = 900;

  private final S3Address address;
  private final S3Client client;

  BucketTarget(S3Address address, Map<String, String> variables) {
    this.address = address;
    String usual = variables.getOrDefault("AWS_REGION", "us-east-1");
    S3ClientBuilder builder =
        S3Client.builder()
            .defaultsMode(DefaultsMode.STANDARD)
            .region(Region.of(Objects.requireNonNullElse(address.region(), usual)))
            .credentialsProvider(credentials(variables))
            // Many other servers know neither of these. Each object has its own checksum.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(SILENCE)
                    .socketTimeout(SILENCE));
    if (address.endpoint() != null) {
      builder.endpointOverride(address.endpoint()).forcePathStyle(true);
    }
    client = builder.build();
  }

  private static AwsCredentialsProvider credentials(Map<String, String> variables) {
    String id = variables.getOrDefault("AWS_ACCESS_KEY_ID", "").strip();
    String secret = variables.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip();
    String token = variables.getOrDefault("AWS_SESSION_TOKEN", "").strip();
    if (id.isEmpty() || secret.isEmpty()) {
      throw new IllegalArgumentException(
          "a bucket needs credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    return StaticCredentialsProvider.create(
        token.isEmpty()
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token));
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> new ByteArrayInputStream(content), content.length, "application/octet-stream");
    call(
        name,
        CALL_SECONDS,
        () -> client.putObject(put -> put.bucket(address.bucket()).key(keyOf(name)), body));
  }

  @Override
  public byte[] get(String name) throws IOException {
    return call(
        name,
        CALL_SECONDS,
        () -> {
          try (var in = client.getObject(get -> get.bucket(address.bucket()).key(keyOf(name)))) {
            byte[] bytes = in.readNBytes(MOST_BYTES);
            Long announced = in.response().contentLength();
            if (announced != null && bytes.length < Math.min(announced, MOST_BYTES)) {
              throw new IOException("the connection broke");
            }
            return bytes;
          }
        });
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    return call(
        folder,
        LISTING_SECONDS,
        () ->
            client
                .listObjectsV2Paginator(
                    list ->
                        list.bucket(address.bucket())
                            .prefix(keyOf(folder))
                            .startAfter(after.equals(folder) ? null : keyOf(after)))
                .contents()
                .stream()
                .limit(most)
                .map(each -> new Archive.Item(nameOf(each.key()), each.size()))
                .toList());
  }

  @Override
  public List<String> folders() throws IOException {
    return call(
        "",
        LISTING_SECONDS,
        () ->
            client
                .listObjectsV2Paginator(
                    list -> list.bucket(address.bucket()).prefix(address.prefix()).delimiter("/"))
                .commonPrefixes()
                .stream()
                .map(each -> nameOf(each.prefix()).replace("/", ""))
                .toList());
  }

  @Override
  public void delete(String name) throws IOException {
    call(
        name,
        CALL_SECONDS,
        () -> client.deleteObject(delete -> delete.bucket(address.bucket()).key(keyOf(name))));
  }

  private String keyOf(String name) {
    return address.prefix() + name;
  }

  private String nameOf(String key) {
    return key.substring(address.prefix().length());
  }

  /**
   * Only an interrupt ends a write to a socket that hangs. The caller also reads the log, whose
   * files an interrupt would close, so each call has a thread of its own.
   */
  private <T> T call(String name, long seconds, Callable<T> request) throws IOException {
    FutureTask<T> task = new FutureTask<>(request);
    Thread.ofVirtual().name("bucket").start(task);
    String place = "s3://" + address.bucket() + "/" + keyOf(name);
    try {
      return task.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw cause instanceof NoSuchKeyException
          ? new Archive.DamagedException(name, "is missing")
          : new IOException(place + ": " + cause.getMessage());
    } catch (TimeoutException e) {
      throw new IOException(place + ": no answer within " + seconds + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(place + ": interrupted", e);
    } finally {
      task.cancel(true);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
