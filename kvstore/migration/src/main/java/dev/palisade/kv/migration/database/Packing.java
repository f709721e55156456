package dev.palisade.kv.migration.database;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/** The forms in which backup jobs store a snapshot file, by their first bytes. */
enum Packing {
  GZIP(0, "1f8b08", "gunzip"),
  ZIP(0, "504b0304", "unzip"),
  ZSTD(0, "28b52ffd", "unzstd"),
  XZ(0, "fd377a585a00", "unxz"),
  BZIP2(0, "425a68", "bunzip2"),
  LZ4(0, "04224d18", "unlz4"),
  TAR(257, "7573746172", "tar -xf");

  private static final int HEAD_BYTES = 512;

  private final int offset;
  private final String magic;
  private final String command;

  Packing(int offset, String magic, String command) {
    this.offset = offset;
    this.magic = magic;
    this.command = command;
  }

  static Optional<Packing> of(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      String head = HexFormat.of().formatHex(input.readNBytes(HEAD_BYTES));
      return Arrays.stream(values())
          .filter(each -> head.startsWith(each.magic, 2 * each.offset))
          .findFirst();
    }
  }

  String refusal() {
    return "it is %s with %s; unpack it with '%s' first"
        .formatted(this == TAR ? "packed" : "compressed", name().toLowerCase(Locale.ROOT), command);
  }
}
