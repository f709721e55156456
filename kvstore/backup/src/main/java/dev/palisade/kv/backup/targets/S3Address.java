package dev.palisade.kv.backup.targets;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in a bucket: {@code s3://BUCKET/PREFIX?OPTION=VALUE&OPTION=VALUE}.
 * docs/operate/buckets.md describes the options.
 *
 * @param prefix empty, or with a slash at its end
 * @param options by their names; each value has the form that its option needs
 */
public record S3Address(String bucket, String prefix, Map<String, String> options) {
  private static final Pattern FORM =
      Pattern.compile("s3://([\\w.-]+)(?:/+([^?]*?)/*)?(?:\\?(.+))?");
  private static final Pattern OPTION =
      Pattern.compile(
          "endpoint=https?://[^@\\s]+|region=[\\w-]+|addressing=(path|virtual)"
              + "|(ca-file|credentials-file)=/.+|profile=\\S+");

  /**
   * Reads an address.
   *
   * @throws IllegalArgumentException with the expected form, and without the text, which may hold a
   *     secret
   */
  public static S3Address parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw invalid();
    }
    Map<String, String> options = new HashMap<>();
    for (String option : parts.group(3) == null ? new String[0] : parts.group(3).split("&", -1)) {
      if (!OPTION.matcher(option).matches()) {
        throw invalid();
      }
      String[] nameAndValue = option.split("=", 2);
      options.put(nameAndValue[0], nameAndValue[1]);
    }
    String prefix = Objects.requireNonNullElse(parts.group(2), "");
    S3Address address =
        new S3Address(parts.group(1), prefix.isEmpty() ? "" : prefix + "/", Map.copyOf(options));
    address.check();
    return address;
  }

  private void check() {
    if (bucket.matches(".*--xa?-s3")) {
      throw new IllegalArgumentException(
          bucket
              + " is a directory bucket, which cannot list its objects in order;"
              + " use a general purpose bucket");
    }
    // The SDK would fall back to the path without a word.
    boolean hasNoName =
        endpoint().map(URI::getHost).filter(host -> host.matches("[\\d.]+|\\[.*")).isPresent();
    if ("virtual".equals(options.get("addressing"))
        && (hasNoName || !bucket.matches("[a-z0-9][a-z0-9-]{1,61}[a-z0-9]"))) {
      throw new IllegalArgumentException(
          "addressing=virtual needs an endpoint with a host name, and a bucket name of 3 to 63"
              + " small letters, digits and hyphens");
    }
  }

  Optional<String> option(String name) {
    return Optional.ofNullable(options.get(name));
  }

  /** Empty for Amazon's. */
  Optional<URI> endpoint() {
    return option("endpoint").map(URI::create);
  }

  /** Whether requests name the bucket in their path, and not in the host name. */
  boolean isPathStyle() {
    return option("addressing").map("path"::equals).orElse(options.containsKey("endpoint"));
  }

  private static IllegalArgumentException invalid() {
    return new IllegalArgumentException(
        "expected a bucket as s3://BUCKET/PREFIX, optionally with ?endpoint=https://HOST:PORT"
            + "&region=NAME&addressing=path|virtual&ca-file=/PATH&credentials-file=/PATH"
            + "&profile=NAME; credentials come from that file, or from AWS_ACCESS_KEY_ID and"
            + " AWS_SECRET_ACCESS_KEY");
  }
}
