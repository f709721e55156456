package dev.palisade.kv.backup.targets;

import java.net.URI;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A place in a bucket: {@code s3://BUCKET/PREFIX?endpoint=URL&region=NAME}.
 *
 * @param prefix empty, or with a slash at its end
 * @param endpoint null for Amazon's
 * @param region null if the environment decides
 */
public record S3Address(
    String bucket, String prefix, @Nullable URI endpoint, @Nullable String region) {
  private static final Pattern FORM =
      Pattern.compile("s3://([\\w.-]+)(?:/+([^?]*?)/*)?(?:\\?(.+))?");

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
    URI endpoint = null;
    String region = null;
    for (String option : parts.group(3) == null ? new String[0] : parts.group(3).split("&", -1)) {
      String value = option.substring(option.indexOf('=') + 1);
      if (option.matches("endpoint=https?://[^@\\s]+")) {
        endpoint = URI.create(value);
      } else if (option.matches("region=[\\w-]+")) {
        region = value;
      } else {
        throw invalid();
      }
    }
    String prefix = Objects.requireNonNullElse(parts.group(2), "");
    return new S3Address(parts.group(1), prefix.isEmpty() ? "" : prefix + "/", endpoint, region);
  }

  private static IllegalArgumentException invalid() {
    return new IllegalArgumentException(
        "expected a bucket as s3://BUCKET/PREFIX, optionally with ?endpoint=https://HOST:PORT"
            + "&region=NAME; credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  }
}
