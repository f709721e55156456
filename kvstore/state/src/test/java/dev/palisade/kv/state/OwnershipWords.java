package dev.palisade.kv.state;

import dev.palisade.golden.Command;
import dev.palisade.kv.state.command.Command.Acquire;
import dev.palisade.kv.state.command.Command.CheckpointLeases;
import dev.palisade.kv.state.command.Command.ExpireLeases;
import dev.palisade.kv.state.command.Command.Expiring;
import dev.palisade.kv.state.command.Command.GrantLease;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.Leave;
import dev.palisade.kv.state.command.Command.Proclaim;
import dev.palisade.kv.state.command.Command.Remaining;
import dev.palisade.kv.state.command.Command.RenewLeases;
import dev.palisade.kv.state.command.Command.RevokeLease;
import dev.palisade.kv.state.command.Command.RevokeLeases;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.lock.Place;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Leases and locks in golden scripts; the README beside them explains the commands. */
final class OwnershipWords {
  private OwnershipWords() {}

  /** {@code lease grant 10}, {@code lease expire 3,5 renewals=1}. */
  static dev.palisade.kv.state.command.Command lease(Command command, String what, long term) {
    if (what.equals("grant")) {
      return new GrantLease(1_000L * command.nextInt("seconds"));
    }
    String ids = command.nextArgument("a lease");
    List<Long> leases =
        ids.equals("none")
            ? List.of()
            : Arrays.stream(ids.split(",")).map(Long::parseLong).toList();
    long renewals = command.intOption("renewals", 0);
    return switch (what) {
      case "renew" -> new RenewLeases(leases);
      case "revoke" ->
          leases.size() == 1
              ? new RevokeLease(leases.getFirst(), List.of())
              : new RevokeLeases(leases);
      case "expire" ->
          new ExpireLeases(
              command.intOption("term", (int) term),
              leases.stream().map(lease -> new Expiring(lease, renewals)).toList());
      case "checkpoint" -> {
        long remaining = 1_000L * command.intOption("remaining", 0);
        yield new CheckpointLeases(
            command.intOption("term", (int) term),
            leases.stream().map(lease -> new Remaining(lease, renewals, remaining)).toList());
      }
      default -> throw new IllegalArgumentException("no such command: lease " + what);
    };
  }

  /** {@code lock acquire L lease=1 holder=A shared}, {@code lock leave L:7}. */
  static dev.palisade.kv.state.command.Command lock(Command command, String what) {
    return switch (what) {
      case "acquire" -> {
        String lock = command.nextArgument("a lock");
        List<String> flags = command.remainingArguments();
        yield new Acquire(
            lock,
            command.intOption("lease", 0),
            command.option("holder", ""),
            share(flags, command.option("permits", "")),
            flags.contains("if-free"));
      }
      case "leave" -> {
        Guard place = place(command);
        yield new Leave(place.fence(), place.token());
      }
      case "proclaim" ->
          new Proclaim(place(command), ScriptedStore.bytes(command.nextArgument("a value")));
      default -> throw new IllegalArgumentException("no such command: lock " + what);
    };
  }

  private static LockShare share(List<String> flags, String permits) {
    if (permits.isEmpty()) {
      return flags.contains("shared") ? LockShare.SHARED : LockShare.EXCLUSIVE;
    }
    String[] numbers = permits.split("/");
    return new LockShare(
        LockShare.Mode.PERMITS, Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
  }

  /** A name and a number: {@code L:7}. */
  private static Guard place(Command command) {
    String text = command.nextArgument("a lock and a number");
    int colon = text.indexOf(':');
    return new Guard(text.substring(0, colon), Long.parseLong(text.substring(colon + 1)));
  }

  /** {@code A holds it (token 7), B waits}. */
  static String places(Ownership ownership, String lock) {
    List<Place> places = ownership.placesAfter(lock, 0, 100);
    return places.isEmpty()
        ? "nobody holds it or waits for it"
        : places.stream().map(OwnershipWords::text).collect(Collectors.joining(", "));
  }

  private static String text(Place place) {
    String value = new String(place.value(), StandardCharsets.UTF_8);
    return place.holder()
        + (place.isHeld() ? " holds it (token " + place.token() + ")" : " waits")
        + (value.isEmpty() ? "" : " and says " + value);
  }

  /** {@code 10 s (7 s after an election), renewals in the log: 2, keys: 1, places in locks: 0}. */
  static String lease(Ownership ownership, long id) {
    LeaseView lease = ownership.lease(id);
    return lease == null
        ? "there is no lease " + id
        : "%d s (%d s after an election), renewals in the log: %d, keys: %d, places in locks: %d"
            .formatted(
                lease.ttlMillis() / 1_000,
                lease.remainingMillis() / 1_000,
                lease.renewals(),
                lease.keys(),
                lease.places());
  }

  static String of(Outcome.OfLease outcome) {
    return switch (outcome) {
      case Outcome.LeaseGranted(var lease, _) -> "lease " + lease;
      case Outcome.LeasesRenewed(var ended) ->
          ended.isEmpty() ? "renewed" : "ended before: " + ended;
      case Outcome.LeasesCheckpointed(var count) -> count + " checkpointed";
      case Outcome.LeasesExpired(var count) -> count + " expired";
      case Outcome.LeasesRevoked(var count) -> count + " revoked";
      case Outcome.LeaseRevoked(var existed, var deleted, var revision) ->
          existed
              ? "revision " + revision + ", " + deleted + " keys deleted"
              : "there was no such lease";
    };
  }

  static String of(Outcome.OfLock outcome) {
    return switch (outcome) {
      case Outcome.Acquired(var ticket, var token, var position, var state) ->
          token > 0
              ? "token %d (ticket %d)".formatted(token, ticket)
              : "position %d in the queue (ticket %d): %s"
                  .formatted(position, ticket, StoreText.now(state));
      case Outcome.SpareAcquired(var place, _, var spare) -> of(place) + ", spare " + spare;
      case Outcome.Left(var existed, var token, var revision) ->
          !existed
              ? "there is no such place"
              : token == 0 ? "left the queue" : "revision " + revision + ", released " + token;
      case Outcome.Proclaimed(var revision, _) -> "revision " + revision;
    };
  }
}
