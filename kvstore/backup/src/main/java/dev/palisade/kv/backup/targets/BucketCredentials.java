package dev.palisade.kv.backup.targets;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * The keys for a bucket, from the environment or from a file that is read for each request. It
 * never asks a server or runs a program for them. Thread-safe.
 */
final class BucketCredentials implements AwsCredentialsProvider {
  private static final String ID = "AWS_ACCESS_KEY_ID";
  private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
  private static final String TOKEN = "AWS_SESSION_TOKEN";
  private static final String DEFAULT_PROFILE = "default";
  private static final Pattern SECTION = Pattern.compile("\\[\\s*(?:profile\\s+)?(\\S+?)\\s*].*");

  /** A line of a profile, or of a file of variables. */
  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?:export\\s+)?(\\w+)\\s*[=:]\\s*([\"']?)(.*?)\\2(?:\\s+[#;].*)?");

  private final @Nullable Path file;
  private final String profile;
  private volatile AwsCredentials keys;
  private volatile String problem = "";

  private BucketCredentials(@Nullable Path file, String profile, AwsCredentials keys) {
    this.file = file;
    this.profile = profile;
    this.keys = keys;
  }

  /**
   * The address's file comes first, then the keys in the environment, then the environment's file.
   *
   * @throws IOException if there are no keys; no message shows one
   */
  static BucketCredentials of(S3Address address, Map<String, String> variables) throws IOException {
    Optional<String> named = address.option("credentials-file");
    Optional<AwsCredentials> given = keysIn(variables);
    if (named.isEmpty() && given.isPresent()) {
      return new BucketCredentials(null, DEFAULT_PROFILE, given.get());
    }
    String name = named.orElse(variables.getOrDefault("AWS_SHARED_CREDENTIALS_FILE", ""));
    if (name.isBlank()) {
      throw new IOException(
          "a bucket needs credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,"
              + " or add credentials-file=/PATH to its address");
    }
    String profile =
        address.option("profile").orElse(variables.getOrDefault("AWS_PROFILE", DEFAULT_PROFILE));
    return new BucketCredentials(Path.of(name), profile, read(Path.of(name), profile));
  }

  /** While the file is missing or lacks its keys, as during a renewal, the last ones serve. */
  @Override
  public AwsCredentials resolveCredentials() {
    if (file != null) {
      try {
        keys = read(file, profile);
        problem = "";
      } catch (IOException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    return keys;
  }

  boolean areFromFile() {
    return file != null;
  }

  /** Why the keys could not be read again; empty if they could. */
  String problem() {
    return problem;
  }

  private static AwsCredentials read(Path file, String profile) throws IOException {
    // Without byte order marks and zeros, what remains of UTF-16 is ASCII.
    String text =
        new String(SmallFile.read("the credentials file", file), StandardCharsets.UTF_8)
            .replaceAll("[\\x00\\x{feff}\\x{fffd}]", "")
            .replaceAll("\\h", " ");
    Map<String, String> values = new HashMap<>();
    String current = profile; // A file of variables has no sections.
    for (String line : text.lines().map(String::strip).toList()) {
      Matcher section = SECTION.matcher(line);
      Matcher assignment = ASSIGNMENT.matcher(line);
      if (line.startsWith("[")) {
        current = section.matches() ? section.group(1) : line;
      } else if (current.equals(profile) && assignment.matches()) {
        values.put(assignment.group(1).toUpperCase(Locale.ROOT), assignment.group(3));
      }
    }
    return keysIn(values)
        .orElseThrow(
            () ->
                new IOException(
                    "the credentials file %s lacks aws_access_key_id or aws_secret_access_key in [%s]"
                        .formatted(file, profile)));
  }

  private static Optional<AwsCredentials> keysIn(Map<String, String> values) {
    String id = values.getOrDefault(ID, "").strip();
    String secret = values.getOrDefault(SECRET, "").strip();
    String token = values.getOrDefault(TOKEN, "").strip();
    if (id.isEmpty() || secret.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        token.isEmpty()
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token));
  }
}
