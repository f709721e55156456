package dev.palisade.cli.kv;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.client.GetResult;
import dev.palisade.client.KeyValue;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads one key. */
@Command(
    name = "get",
    mixinStandardHelpOptions = true,
    description = {
      "Read a key: prints its value.",
      "",
      "Into a pipe or a file it writes the bytes of the value unchanged, without a newline. On a"
          + " terminal it adds a newline, and shows a value with unprintable bytes in $'…' with"
          + " escapes (\\n, \\t, \\r, \\xNN, \\\\ and \\') and a note. --raw writes the unchanged"
          + " bytes on a terminal, too; --hex writes hexadecimal digits.",
      "",
      "With -o table or json it also shows revision, version and time. Exits with 3 if there is no"
          + " such key."
    })
public final class GetCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private ReadFlags reads = new ReadFlags();
  @Mixin private FenceOptions fences = new FenceOptions();
  @Mixin private Explain explain = new Explain();

  @Option(
      names = "--raw",
      description = "Write the value's bytes unchanged, without a newline, also on a terminal.")
  private boolean raw;

  /** With the options of all commands. */
  public GetCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    GetResult result =
        explain.run(
            options, client -> client.get(bytes.parse(key), fences.guard(reads.readOptions())));
    try {
      show(result);
    } finally {
      explain.note(options); // Also if there is no such key.
    }
    return ExitCode.OK;
  }

  private void show(GetResult result) {
    KeyValue found =
        result
            .kv()
            .orElseThrow(
                () ->
                    new CommandFailed(
                        ExitCode.NOT_FOUND,
                        "there is no key '"
                            + key
                            + "' at revision "
                            + result.revision()
                            + (result.stale() ? " (stale)" : "")));
    if (result.stale()) {
      options.progress("stale: read from one node, as of revision " + result.revision());
    }
    if (raw || isForAProgram()) {
      PrintStream out = options.environment().out();
      out.writeBytes(found.value().toByteArray());
      out.flush();
      return;
    }
    if (options.format().isEmpty() && bytes.escapes(found.value())) {
      options.progress("note: the value is shown escaped; use --raw or a pipe to get its bytes");
    }
    KeyValuePrinter pairs = new KeyValuePrinter(options, bytes);
    options.show(
        () ->
            explain.addTo(
                pairs.json(found).put("revision", result.revision()).put("stale", result.stale())),
        () ->
            options.format().isPresent()
                ? pairs.table(List.of(found)) + label(result)
                : bytes.show(found.value()) + "\n");
  }

  /** Escapes would change the value for a program that reads it from a pipe or a file. */
  private boolean isForAProgram() {
    return options.format().isEmpty() && !bytes.isHex() && !options.environment().isTerminal();
  }

  private static String label(GetResult result) {
    return "revision " + result.revision() + (result.stale() ? ", stale" : "") + "\n";
  }
}
