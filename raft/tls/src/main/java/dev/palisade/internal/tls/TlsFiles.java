package dev.palisade.internal.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a program's certificates are: in a {@link TlsFolder}, or each under a path of its own.
 *
 * @param authorities the CAs to trust; null to check servers by the system's CAs, and ask no client
 *     for a certificate
 * @param own null for a client without a certificate
 * @param dialling shown to servers in place of {@code own}; null for no such certificate
 * @param revoked the revocation lists; only in a folder may that file be missing
 * @param folder null unless they are those of a folder, whose CAs must have signed its certificate
 */
public record TlsFiles(
    @Nullable Path authorities,
    @Nullable Pair own,
    @Nullable Pair dialling,
    @Nullable Path revoked,
    @Nullable Path folder) {
  /** No file at all. */
  public static final TlsFiles NONE = new TlsFiles(null, null, null, null, null);

  /** A certificate with its intermediate ones, and its key. */
  public record Pair(Path certificate, Path key) {}

  /** What the files hold, one character for each byte. */
  record Contents(Map<Path, String> texts) {
    String of(@Nullable Path file) {
      return file == null ? "" : texts.getOrDefault(file, "");
    }

    /** Without the keys, which must not get into a log. */
    @Override
    public String toString() {
      return "contents of " + texts.keySet();
    }
  }

  /** The contents, and a sentence for each file that could not be read. */
  record Reading(Contents contents, List<String> failures) {}

  /**
   * A client's files.
   *
   * @throws IllegalArgumentException if there is a certificate without a key, or the reverse
   */
  public static TlsFiles of(
      @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
    if (certificate != null && key != null) {
      return new TlsFiles(authorities, new Pair(certificate, key), null, null, null);
    }
    if (certificate != null || key != null) {
      throw new IllegalArgumentException(
          "%s needs its %s; give both or neither"
              .formatted(key == null ? certificate : key, key == null ? "key" : "certificate"));
    }
    return new TlsFiles(authorities, null, null, null, null);
  }

  /** The files of a folder. */
  public static TlsFiles ofFolder(Path folder) {
    return in(
        folder, new Pair(folder.resolve(TlsFolder.CERTIFICATE), folder.resolve(TlsFolder.KEY)));
  }

  /** The same, without a certificate if the folder has none now. */
  public static TlsFiles ofClientFolder(Path folder) {
    return TlsFolder.isAnonymous(folder) ? in(folder, null) : ofFolder(folder);
  }

  private static TlsFiles in(Path folder, @Nullable Pair own) {
    return new TlsFiles(
        folder.resolve(TlsFolder.AUTHORITIES),
        own,
        null,
        folder.resolve(TlsFolder.REVOKED),
        folder);
  }

  /** The CAs of monitors. Only a folder can have that file, and it may be missing. */
  @Nullable Path monitoring() {
    return folder == null ? null : folder.resolve(TlsFolder.MONITORING_AUTHORITIES);
  }

  Contents read() throws IOException {
    Reading reading = readAgain(new Contents(Map.of()));
    if (!reading.failures().isEmpty()) {
      throw new IOException(reading.failures().get(0));
    }
    return reading.contents();
  }

  /** A file that cannot be read keeps its earlier text, so that changes of the others count. */
  Reading readAgain(Contents earlier) {
    Map<Path, String> texts = new HashMap<>(earlier.texts());
    List<String> failures = new ArrayList<>();
    for (Path file : all()) {
      try {
        texts.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
      } catch (NoSuchFileException e) {
        if (folder == null) {
          failures.add(file + " is missing");
        } else if (!file.equals(revoked) && !file.equals(monitoring())) {
          failures.add(
              "%s is missing; the folder of --tls must hold %s, %s and %s"
                  .formatted(file, TlsFolder.AUTHORITIES, TlsFolder.CERTIFICATE, TlsFolder.KEY));
        } else if (failures.isEmpty()) {
          texts.put(file, ""); // A file that vanishes together with the others was not withdrawn.
        }
      } catch (IOException e) {
        failures.add("cannot read " + file + ": " + e);
      }
    }
    return new Reading(new Contents(Map.copyOf(texts)), List.copyOf(failures));
  }

  /** The files that may be missing come last. */
  private List<Path> all() {
    Stream<Path> pairs =
        Stream.of(own, dialling)
            .filter(Objects::nonNull)
            .flatMap(pair -> Stream.of(pair.certificate(), pair.key()));
    return Stream.of(
            Stream.ofNullable(authorities),
            pairs,
            Stream.ofNullable(monitoring()),
            Stream.ofNullable(revoked))
        .flatMap(each -> each)
        .distinct()
        .toList();
  }

  /** How messages name one of the files. */
  String nameOf(@Nullable Path file) {
    return String.valueOf(folder == null || file == null ? file : file.getFileName());
  }

  /** The folder, or all paths. */
  @Override
  public String toString() {
    return folder != null
        ? folder.toString()
        : all().stream().map(Path::toString).collect(Collectors.joining(", "));
  }
}
