package dev.palisade.cli.kv;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.txn.PutFlags;
import dev.palisade.client.Bytes;
import dev.palisade.client.PutResult;
import dev.palisade.client.WriteOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sets one key. */
@Command(name = "put", description = "Set a key. Prints the revision of the write.")
public final class PutCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Mixin private KeyAndValue pair = new KeyAndValue();
  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private FenceOptions fences = new FenceOptions();
  @Mixin private Explain explain = new Explain();
  @Mixin private PutFlags flags = new PutFlags();

  /** With the options of all commands. */
  public PutCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    Bytes content =
        flags.keepsValue() && !pair.hasValue() ? Bytes.EMPTY : pair.readValue(options, bytes);
    WriteOptions write = fences.writeOptions();
    PutResult result =
        explain.run(
            options, client -> client.put(pair.key(bytes), content, flags.addTo(write, client)));
    options.show(() -> explain.addTo(json(result)), () -> text(result));
    explain.note(options);
    return ExitCode.OK;
  }

  private String text(PutResult result) {
    return "revision "
        + result.revision()
        + result.previous().map(old -> ", was " + bytes.show(old.value())).orElse("")
        + "\n";
  }

  private Json json(PutResult result) {
    Json json =
        Json.object()
            .put("revision", result.revision())
            .put("time", HlcText.show(result.hlc().bits()));
    result
        .previous()
        .ifPresent(old -> json.put("previous", new KeyValuePrinter(options, bytes).json(old)));
    return json;
  }
}
