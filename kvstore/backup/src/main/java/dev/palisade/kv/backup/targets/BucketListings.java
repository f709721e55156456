package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Names;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Lists a bucket in pages. Thread-safe.
 *
 * <p>In a bucket with versions, SeaweedFS 4.18 repeats the key after which it should start, and
 * takes a page that delete markers have shortened for the last one. Its list of versions is
 * complete, so that confirms the end.
 */
final class BucketListings {
  private static final int PAGE_KEYS = 1_000;
  private static final long ASK_AGAIN_NANOS = 60_000_000_000L;

  /** Makes a request about this folder. */
  interface Requests {
    <T> T ask(String folder, Function<S3Client, T> request) throws IOException;
  }

  private final S3Address address;
  private final Requests requests;
  private volatile boolean isSeaweed;
  private volatile boolean hasVersions;
  private volatile long askedNanos = System.nanoTime() - ASK_AGAIN_NANOS;

  BucketListings(S3Address address, Requests requests) {
    this.address = address;
    this.requests = requests;
  }

  /** As {@link Archive#list}. */
  List<Archive.Item> objects(String folder, String after, int most) throws IOException {
    List<Archive.Item> found = listed(folder, after, most);
    while (found.size() < most && isSeaweed && hasVersions()) {
      String last = found.isEmpty() ? after : found.getLast().name();
      List<Archive.Item> more = listed(folder, last, PAGE_KEYS);
      if (more.isEmpty()) {
        // For versions, the server reads the whole folder. That of the log is huge, but it
        // expires from its start, so no page of delete markers follows a piece.
        if (found.isEmpty() || !folder.endsWith(Names.LOG)) {
          found.addAll(currentVersions(folder, last, most - found.size()));
        }
        break;
      }
      more.stream().limit(most - found.size()).forEach(found::add);
    }
    return found;
  }

  private List<Archive.Item> listed(String folder, String after, int most) throws IOException {
    return pages(
        folder,
        ListObjectsV2Request.builder().startAfter(markerOf(folder, after)),
        most,
        page ->
            page.contents().stream()
                .map(each -> new Archive.Item(nameOf(each.key()), each.size()))
                .filter(item -> item.name().compareTo(after) > 0));
  }

  List<String> folders() throws IOException {
    return pages(
        "",
        ListObjectsV2Request.builder().delimiter("/"),
        Integer.MAX_VALUE,
        page -> page.commonPrefixes().stream().map(each -> nameOf(each.prefix()).replace("/", "")));
  }

  /** A page can be short or empty without being the last, as among many delete markers. */
  private <T> List<T> pages(
      String folder,
      ListObjectsV2Request.Builder listing,
      int most,
      Function<ListObjectsV2Response, Stream<T>> rows)
      throws IOException {
    listing.bucket(address.bucket()).prefix(address.prefix() + folder);
    List<T> found = new ArrayList<>();
    while (found.size() < most) {
      int wanted = most - found.size();
      ListObjectsV2Request request = listing.maxKeys(Math.min(wanted, PAGE_KEYS)).build();
      ListObjectsV2Response page = requests.ask(folder, s3 -> s3.listObjectsV2(request));
      isSeaweed = BucketErrors.isSeaweed(page.sdkHttpResponse());
      rows.apply(page).limit(wanted).forEach(found::add);
      String next = Objects.requireNonNullElse(page.nextContinuationToken(), "");
      if (found.size() == most
          || !Objects.requireNonNullElse(page.isTruncated(), !next.isEmpty())) {
        break;
      }
      if (next.isEmpty() || next.equals(request.continuationToken())) {
        throw stuck(folder);
      }
      listing.continuationToken(next);
    }
    return found;
  }

  /** It asks for whole pages, since most rows may be of deleted objects. */
  private List<Archive.Item> currentVersions(String folder, String after, int most)
      throws IOException {
    ListObjectVersionsRequest.Builder listing =
        ListObjectVersionsRequest.builder()
            .bucket(address.bucket())
            .prefix(address.prefix() + folder)
            .keyMarker(markerOf(folder, after))
            .maxKeys(PAGE_KEYS);
    List<Archive.Item> found = new ArrayList<>();
    while (true) {
      ListObjectVersionsRequest request = listing.build();
      ListObjectVersionsResponse page = requests.ask(folder, s3 -> s3.listObjectVersions(request));
      page.versions().stream()
          .filter(each -> Objects.requireNonNullElse(each.isLatest(), false))
          .map(each -> new Archive.Item(nameOf(each.key()), each.size()))
          .filter(item -> item.name().compareTo(after) > 0)
          .limit(most - found.size())
          .forEach(found::add);
      if (found.size() == most || !Objects.requireNonNullElse(page.isTruncated(), false)) {
        return found;
      }
      if (page.nextKeyMarker() == null || page.nextKeyMarker().equals(request.keyMarker())) {
        throw stuck(folder);
      }
      listing.keyMarker(page.nextKeyMarker()); // The other versions of that key are older.
    }
  }

  /** A bucket can get versions at any time, and then has them for good. */
  private boolean hasVersions() throws IOException {
    if (!hasVersions && System.nanoTime() - askedNanos >= ASK_AGAIN_NANOS) {
      hasVersions = requests.ask("", this::isVersioned);
      askedNanos = System.nanoTime();
    }
    return hasVersions;
  }

  private boolean isVersioned(S3Client s3) {
    try {
      return s3.getBucketVersioning(get -> get.bucket(address.bucket())).status() != null;
    } catch (S3Exception e) {
      if (e.statusCode() == HttpURLConnection.HTTP_FORBIDDEN
          || e.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
        return false; // A plain bucket must work without that request.
      }
      throw e;
    }
  }

  private @Nullable String markerOf(String folder, String after) {
    return after.equals(folder) ? null : address.prefix() + after;
  }

  private String nameOf(String key) {
    return key.substring(address.prefix().length());
  }

  private IOException stuck(String folder) {
    return new IOException(
        "s3://%s/%s%s: the server cannot continue a listing; it must support ListObjectsV2"
            .formatted(address.bucket(), address.prefix(), folder));
  }
}
