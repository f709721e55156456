package dev.palisade.guards.objects;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which object a key means. A key is the object's name; in programs of 0.1.0 it is a URL,
 * relative to the bucket. In neither form can it leave the bucket. Thread-safe.
 */
final class ObjectUrls {
  /** The system property that says which form the keys of this program have. */
  static final String PROPERTY = "palisade.objects.keys";

  private static final Logger LOG = System.getLogger(HttpObjectStore.class.getName());
  private static final Pattern PARENT = Pattern.compile("(^|[/\\\\])\\.\\.($|[/\\\\])");

  private enum Form {
    LITERAL,
    ENCODED,
    UNSTATED
  }

  private final URI bucket;
  private final Form form;
  private final AtomicBoolean hasWarnedOfEncoding = new AtomicBoolean();

  /**
   * @param form the value of {@link #PROPERTY}
   */
  ObjectUrls(URI bucket, @Nullable String form) {
    this.bucket = bucket.normalize();
    this.form = form == null ? Form.UNSTATED : parse(form);
  }

  private static Form parse(String form) {
    return switch (form) {
      case "literal" -> Form.LITERAL;
      case "encoded" -> Form.ENCODED;
      default ->
          throw new IllegalArgumentException(
              "invalid " + PROPERTY + " '" + form + "'; expected literal or encoded");
    };
  }

  /**
   * The URL of the object.
   *
   * @throws IllegalArgumentException if the key names no object of the bucket
   */
  URI of(String key) {
    return switch (form) {
      case LITERAL -> literal(key);
      case ENCODED -> resolved(key).orElseThrow(() -> notEncoded(key));
      case UNSTATED -> ofEitherForm(key);
    };
  }

  private URI literal(String key) {
    return URI.create(bucket + KeyPaths.encode(key));
  }

  /** Empty unless the whole key, read as a URL, names an object of the bucket. */
  private Optional<URI> resolved(String key) {
    URI url;
    try {
      url = bucket.resolve(new URI(key));
    } catch (URISyntaxException notAUrl) {
      return Optional.empty();
    }
    boolean isObject =
        url.toString().startsWith(bucket.toString())
            && url.getRawQuery() == null
            && url.getRawFragment() == null
            && !nameOf(url).matches("(\\.?[/\\\\])*+\\.?")
            && !PARENT.matcher(nameOf(url)).find()
            && StandardCharsets.UTF_8.newEncoder().canEncode(key);
    return isObject ? Optional.of(url) : Optional.empty();
  }

  private String nameOf(URI url) {
    return url.getPath().substring(bucket.getPath().length());
  }

  private URI ofEitherForm(String key) {
    URI url;
    try {
      url = literal(key);
    } catch (IllegalArgumentException refusal) {
      throw resolved(key).isPresent() ? withSwitch(refusal) : refusal;
    }
    if (changesInAUrl(key) && resolved(key).isPresent() && !hasWarnedOfEncoding.getAndSet(true)) {
      LOG.log(
          Level.WARNING,
          ("object key '%s' is taken literally, as %s. Palisade 0.1.0 took it as URL-encoded, which"
                  + " can be another object with another token. If this program encodes its keys,"
                  + " start Java with -D%s=encoded; if not, -D%3$s=literal turns this warning off")
              .formatted(key, url, PROPERTY));
    }
    return url;
  }

  /** Some stores read a plus as a space, and the JDK's client composes accents. */
  private static boolean changesInAUrl(String key) {
    return key.contains("%")
        || key.contains("+")
        || !Normalizer.isNormalized(key, Normalizer.Form.NFC);
  }

  private static IllegalArgumentException withSwitch(IllegalArgumentException refusal) {
    return new IllegalArgumentException(
        "%s, or start a program of Palisade 0.1.0 with -D%s=encoded"
            .formatted(refusal.getMessage(), PROPERTY),
        refusal);
  }

  private static IllegalArgumentException notEncoded(String key) {
    return new IllegalArgumentException(
        ("invalid object key '%s': with %s=encoded, a key must be a URL path that stays inside the"
                + " bucket; encode spaces, '%%', ':', '?' and '#'")
            .formatted(key, PROPERTY));
  }
}
