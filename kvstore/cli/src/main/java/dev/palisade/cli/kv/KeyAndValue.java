package dev.palisade.cli.kv;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.client.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A key and its value: an argument, {@code -} for standard input, or a file. */
final class KeyAndValue {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description =
          "The value; - reads it from standard input, unchanged. For the value '-' itself use --hex"
              + " 2d. Put -- before a key or value that begins with a dash.")
  private @Nullable String value;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the value from a file, unchanged; - is standard input.")
  private @Nullable String file;

  Bytes key(BytesOptions bytes) {
    return bytes.parse(key);
  }

  boolean hasValue() {
    return value != null || file != null;
  }

  /** Takes the value from the argument, standard input or a file. */
  Bytes readValue(GlobalOptions options, BytesOptions bytes) throws IOException {
    if ((value == null) == (file == null)) {
      throw new IllegalArgumentException("give either a value or --file");
    }
    if (file != null && !file.equals("-")) {
      Path path = options.environment().path(file);
      try {
        return Bytes.wrap(Files.readAllBytes(path));
      } catch (IOException e) {
        throw Reasons.whileTrying("cannot read the value from " + path, e);
      }
    }
    String given = value == null ? "-" : value;
    return given.equals("-")
        ? Bytes.wrap(options.environment().in().readAllBytes())
        : bytes.parse(given);
  }
}
