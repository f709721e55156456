package dev.palisade.cli.kv;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.txn.DeleteFlags;
import dev.palisade.cli.txn.KeyFlags;
import dev.palisade.client.Bytes;
import dev.palisade.client.DeleteResult;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes keys. */
@Command(
    name = "del",
    description = {
      "Delete a key, the keys of a range (--to, --from-key) or those with a prefix (--prefix).",
      "",
      "Exits with 3 if there was nothing to delete."
    })
public final class DeleteCommand implements Runnable {
  private final GlobalOptions options;

  @Parameters(paramLabel = "KEY", description = "The key, or the first key of the range.")
  private String key = "";

  @Mixin private KeyFlags keys = new KeyFlags();
  @Mixin private DeleteFlags flags = new DeleteFlags();
  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private FenceOptions fences = new FenceOptions();

  /** With the options of all commands. */
  public DeleteCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    Bytes first = bytes.parse(key);
    flags.checkFirstKey(first);
    KeyRange range = keys.range(first, null, bytes.form());
    boolean previous = flags.showsPrevious();
    WriteOptions write = fences.writeOptions();
    DeleteResult result;
    try (PalisadeClient client = Connection.open(options)) {
      result = client.delete(range, previous ? write.returningPrevious() : write);
    }
    if (result.deleted() == 0) {
      throw new CommandFailed(ExitCode.NOT_FOUND, "there was nothing to delete at '" + key + "'");
    }
    KeyValuePrinter pairs = new KeyValuePrinter(options, bytes);
    options.show(
        () -> {
          Json json =
              Json.object()
                  .put("deleted", result.deleted())
                  .put("revision", result.revision())
                  .put("time", HlcText.show(result.hlc().bits()));
          return previous ? json.put("previous", pairs.json(result.previous())) : json;
        },
        () ->
            (previous ? pairs.table(result.previous()).toString() : "")
                + "deleted "
                + result.deleted()
                + ", revision "
                + result.revision()
                + "\n");
  }
}
