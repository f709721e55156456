package dev.palisade.cli.hold;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.LeaseId;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.LeaseState;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Grants, renews and ends leases. */
@Command(
    name = "lease",
    description = {
      "Work with leases.",
      "",
      "  lease=$(palisade lease grant 30s)",
      "  palisade put nodes/a up --lease $lease",
      "",
      "The key is deleted when the lease ends. To hold a lock, use 'palisade lock', which renews"
          + " its lease automatically."
    })
public final class LeaseCommand extends ParentCommand {
  private final GlobalOptions options;

  /** With the options of all commands. */
  public LeaseCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "grant",
      description = "Grant a lease and print its id. It ends after TTL unless you renew it.")
  void grant(
      @Parameters(
              paramLabel = "TTL",
              converter = TtlText.class,
              description = "Time to live: 500ms, 10s, 2m, 12h or 30d.")
          Duration ttl) {
    try (PalisadeClient client = Connection.open(options)) {
      long lease = client.leases().grantUnrenewed(ttl);
      options.show(
          () -> Json.object().put("lease", lease).put("ttl_ms", ttl.toMillis()),
          () -> lease + "\n");
    }
  }

  @Command(
      name = "renew",
      description = "Renew a lease for its full TTL. Exits with 3 if it has ended.")
  void renew(
      @Parameters(
              paramLabel = "LEASE",
              converter = LeaseId.Converter.class,
              description = LeaseId.HELP)
          LeaseId id) {
    long lease = id.number();
    try (PalisadeClient client = Connection.open(options)) {
      if (!client.leases().renew(id.resolve(client))) {
        throw ended(lease);
      }
    }
    options.show(() -> Json.object().put("lease", lease).put("renewed", true), () -> "renewed\n");
  }

  @Command(
      name = "ttl",
      description = "Show how much time a lease has left. Exits with 3 if it has ended.")
  void ttl(
      @Parameters(
              paramLabel = "LEASE",
              converter = LeaseId.Converter.class,
              description = LeaseId.HELP)
          LeaseId id) {
    long lease = id.number();
    LeaseState state =
        Connection.call(options, client -> client.leases().state(id.resolve(client)))
            .orElseThrow(() -> ended(lease));
    options.show(() -> json(state), () -> options.fit(table(List.of(state))).toString());
  }

  @Command(
      name = "revoke",
      description =
          "End a lease now, delete its keys and release its locks. Exits with 3 if it had already"
              + " ended.")
  void revoke(
      @Parameters(
              paramLabel = "LEASE",
              converter = LeaseId.Converter.class,
              description = LeaseId.HELP)
          LeaseId id,
      @Mixin FenceOptions fences) {
    long lease = id.number();
    try (PalisadeClient client = Connection.open(options)) {
      if (!client.leases().revokeFenced(id.resolve(client), fences.tokens())) {
        throw ended(lease);
      }
    }
    options.show(() -> Json.object().put("lease", lease).put("revoked", true), () -> "revoked\n");
  }

  @Command(name = "list", description = "Show all leases.")
  void list() {
    List<LeaseState> leases = Connection.call(options, client -> client.leases().list());
    options.show(
        () -> Json.object().put("leases", leases.stream().map(LeaseCommand::json).toList()),
        () -> leases.isEmpty() ? "no leases\n" : options.fit(table(leases)).toString());
  }

  private static CommandFailed ended(long lease) {
    return new CommandFailed(ExitCode.NOT_FOUND, "lease " + lease + " has ended, or never existed");
  }

  private static Table table(List<LeaseState> leases) {
    Table table = new Table("LEASE", "TTL", "REMAINING", "KEYS", "LOCKS", "HEX");
    for (LeaseState lease : leases) {
      table.row(
          lease.lease(),
          TtlText.show(lease.ttl()),
          TtlText.show(lease.remaining()),
          lease.keys(),
          lease.places(),
          LeaseId.hexadecimal(lease.lease()));
    }
    return table;
  }

  private static Json json(LeaseState lease) {
    return Json.object()
        .put("lease", lease.lease())
        .put("ttl_ms", lease.ttl().toMillis())
        .put("remaining_ms", lease.remaining().toMillis())
        .put("keys", lease.keys())
        .put("locks", lease.places())
        .put("lease_hex", LeaseId.hexadecimal(lease.lease()));
  }
}
