package dev.palisade.cli.kv;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Quota;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Quotas of prefixes. */
@Command(
    name = "quota",
    description = {
      "Limit how many bytes the keys below a prefix may take.",
      "",
      "  palisade quota set team-a/ 1000000000",
      "",
      "A quota counts the keys and their newest values, not the history. The store refuses writes"
          + " that would exceed it; deletions always work. The prefix '' stands for all keys."
    })
public final class QuotaCommand extends ParentCommand {
  private final GlobalOptions options;

  /** With the options of all commands. */
  public QuotaCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(name = "set", description = "Set the quota of a prefix, or change its limit.")
  void set(
      @Parameters(index = "0", paramLabel = "PREFIX", description = "Prefix of the keys.")
          String prefix,
      @Parameters(index = "1", paramLabel = "BYTES", description = "The limit in bytes.")
          long limitBytes,
      @Mixin BytesOptions bytes) {
    Bytes parsed = bytes.parse(prefix);
    long used = Connection.call(options, client -> client.quotas().set(parsed, limitBytes));
    options.show(
        () -> json(new Quota(parsed, limitBytes, used, true), bytes),
        () -> String.format(Locale.ROOT, "%,d of %,d bytes are used%n", used, limitBytes));
  }

  @Command(name = "remove", description = "Remove the quota of a prefix.")
  void remove(
      @Parameters(paramLabel = "PREFIX", description = "Prefix of the keys.") String prefix,
      @Mixin BytesOptions bytes) {
    Bytes parsed = bytes.parse(prefix);
    try (PalisadeClient client = Connection.open(options)) {
      client.quotas().remove(parsed);
    }
    options.show(
        () -> bytes.put(Json.object(), "removed", parsed),
        () -> "removed the quota of '" + bytes.show(parsed) + "'\n");
  }

  @Command(name = "list", description = "Show all quotas, and how much of each is used.")
  void list(@Mixin BytesOptions bytes) {
    List<Quota> quotas = Connection.call(options, client -> client.quotas().list());
    options.show(
        () ->
            Json.object().put("quotas", quotas.stream().map(quota -> json(quota, bytes)).toList()),
        () -> quotas.isEmpty() ? "no quotas\n" : String.valueOf(options.fit(table(quotas, bytes))));
  }

  private static Json json(Quota quota, BytesOptions bytes) {
    return bytes
        .put(Json.object(), "prefix", quota.prefix())
        .put("limit_bytes", quota.limitBytes())
        .put("used_bytes", quota.usedBytes())
        .put("counted", quota.counted());
  }

  private static Table table(List<Quota> quotas, BytesOptions bytes) {
    Table table = new Table("PREFIX", "USED BYTES", "LIMIT", "STATE");
    for (Quota quota : quotas) {
      table.row(
          quota.prefix().isEmpty() ? "(all keys)" : bytes.show(quota.prefix()),
          quota.usedBytes(),
          quota.limitBytes(),
          quota.counted() ? stateOf(quota) : "counting; set it again to finish");
    }
    return table;
  }

  private static String stateOf(Quota quota) {
    return quota.usedBytes() < quota.limitBytes() ? "in force" : "full";
  }
}
