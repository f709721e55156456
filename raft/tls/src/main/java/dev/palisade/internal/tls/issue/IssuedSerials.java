package dev.palisade.internal.tls.issue;

import dev.palisade.internal.tls.CertificateName;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Records the serial numbers of each holder's certificates, so that a revocation list can name them
 * all. A line has the holder's URI, a space, and a serial number in hexadecimal digits.
 */
record IssuedSerials(Path file) {
  void add(CertificateName holder, BigInteger serial) throws IOException {
    String line = holder.uri() + " " + serial.toString(16) + "\n";
    String before = text();
    if (!before.contains(line)) {
      PrivateFile.write(file, before + line);
    }
  }

  List<BigInteger> of(CertificateName holder) throws IOException {
    String start = holder.uri() + " ";
    try {
      return text()
          .lines()
          .filter(line -> line.startsWith(start))
          .map(line -> new BigInteger(line.substring(start.length()), 16))
          .toList();
    } catch (NumberFormatException e) {
      throw new IOException(file + " has a damaged line for " + holder + "; delete that line", e);
    }
  }

  private String text() throws IOException {
    return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
  }
}
