package dev.palisade.cli.transfer;

import com.google.common.base.Ascii;
import com.google.common.base.Utf8;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.kv.PastOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/** Prints keys as JSON lines. */
@Command(
    name = "export",
    description = {
      "Print all keys, or those with a prefix, as JSON lines of one revision.",
      "",
      "Each line has the fields key and value. Bytes that are not UTF-8 are in key_base64 or"
          + " value_base64 instead. A key with a lease also has the field lease. The field export marks the first and the last line, so that 'palisade import' refuses an export that is cut off."
    })
public final class ExportCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Keys that begin with this.")
  private String prefix = "";

  @Mixin private PastOptions past = new PastOptions();

  public ExportCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    JsonFactory factory =
        JsonFactory.builder()
            .rootValueSeparator("")
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .build();
    PrintStream out = options.environment().out();
    Progress progress = new Progress(options, "exported");
    try (PalisadeClient client = Connection.open(options);
        JsonGenerator lines = factory.createGenerator(ObjectWriteContext.empty(), out)) {
      Pages pages =
          new Pages(client, Bytes.wrap(BytesText.ESCAPED.parse(prefix)), past.readOptions());
      past.requireTimeAfterFirstWrite(pages.revision());
      if (!pages.hasNext()) {
        lines.writeStartObject().writeStringProperty("key", "");
        endLine(ExportMark.EMPTY, lines);
      }
      while (pages.hasNext() && (progress.keys() % 1_024 != 0 || !out.checkError())) {
        KeyValue pair = pages.next();
        ExportMark mark = markOf(progress.keys() == 0, !pages.hasNext());
        write(pair, lines);
        endLine(mark, lines);
        progress.next();
      }
      lines.flush();
      if (out.checkError()) {
        return ExitCode.ERROR;
      }
      options.note("exported %,d keys of revision %d".formatted(progress.keys(), pages.revision()));
    }
    return ExitCode.OK;
  }

  private static @Nullable ExportMark markOf(boolean isFirst, boolean isLast) {
    if (isFirst == isLast) {
      return null;
    }
    return isFirst ? ExportMark.FIRST : ExportMark.LAST;
  }

  private static void write(KeyValue pair, JsonGenerator line) {
    line.writeStartObject();
    write("key", pair.key().toByteArray(), line);
    write("value", pair.value().toByteArray(), line);
    if (pair.lease() != 0) {
      line.writeStringProperty("lease", Long.toString(pair.lease())); // jq would round a number.
    }
  }

  private static void endLine(@Nullable ExportMark mark, JsonGenerator line) {
    if (mark != null) {
      line.writeStringProperty(ExportMark.FIELD, mark.text());
    }
    line.writeEndObject().writeRaw('\n');
  }

  private static void write(String name, byte[] bytes, JsonGenerator line) {
    if (isBelowDelete(bytes)) {
      line.writeName(name).writeUTF8String(bytes, 0, bytes.length);
    } else if (Utf8.isWellFormed(bytes)) {
      line.writeName(name).writeRawValue(Json.quote(new String(bytes, StandardCharsets.UTF_8)));
    } else {
      line.writeBinaryProperty(name + "_base64", bytes);
    }
  }

  /** The generator is faster, but escapes no control code from DEL on. */
  private static boolean isBelowDelete(byte[] bytes) {
    for (byte each : bytes) {
      if (Byte.toUnsignedInt(each) >= Ascii.DEL) {
        return false;
      }
    }
    return true;
  }
}
