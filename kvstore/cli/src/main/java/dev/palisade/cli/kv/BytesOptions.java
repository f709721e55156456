package dev.palisade.cli.kv;

import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import picocli.CommandLine.Option;

/** How keys and values are written on the command line and shown. */
final class BytesOptions {
  @Option(
      names = "--hex",
      description =
          "Read and print keys and values in hexadecimal. Otherwise arguments are used byte by"
              + " byte, unchanged.")
  private boolean hex;

  /** How keys and values are written. */
  BytesText form() {
    return hex ? BytesText.HEX : BytesText.ESCAPED;
  }

  boolean isHex() {
    return hex;
  }

  /** Whether these bytes can only be shown with escapes. */
  boolean escapes(Bytes bytes) {
    String utf8 = BytesText.utf8(bytes.toByteArray());
    return !hex && !show(bytes).equals(utf8);
  }

  Bytes parse(String argument) {
    return Bytes.wrap(form().parse(argument));
  }

  String show(Bytes bytes) {
    return form().show(bytes.toByteArray());
  }

  /**
   * Puts bytes into a JSON object: as text if they are valid UTF-8, otherwise in base64 in a field
   * whose name ends with {@code _base64}. If the user wants hexadecimal, the name ends with {@code
   * _hex}.
   */
  Json put(Json json, String name, Bytes bytes) {
    if (hex) {
      return json.put(name + "_hex", show(bytes));
    }
    return json.putBytes(name, bytes.toByteArray());
  }
}
