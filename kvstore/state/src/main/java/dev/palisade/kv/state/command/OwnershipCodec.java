package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Guard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The part of {@link RequestCodec} and {@link OutcomeCodec} for leases and locks. Stateless,
 * thread-safe.
 */
final class OwnershipCodec {
  // Commands. On disk and on the wire: never renumber.
  private static final int GRANT_LEASE = 14;
  private static final int RENEW_LEASES = 15;
  private static final int CHECKPOINT_LEASES = 16;
  private static final int EXPIRE_LEASES = 17;
  private static final int REVOKE_LEASE = 18;
  private static final int ACQUIRE = 19;
  private static final int LEAVE = 20;
  private static final int PROCLAIM = 21;

  // Outcomes. On disk: never renumber.
  private static final int LEASE_GRANTED = 20;
  private static final int LEASES_RENEWED = 21;
  private static final int LEASES_CHECKPOINTED = 22;
  private static final int LEASES_EXPIRED = 23;
  private static final int LEASE_REVOKED = 24;
  private static final int ACQUIRED = 25;
  private static final int LEFT = 26;
  private static final int PROCLAIMED = 27;

  private OwnershipCodec() {}

  static void write(PayloadWriter writer, Command.LeaseCommand command) {
    switch (command) {
      case Command.GrantLease(var ttlMillis) -> writeNumber(writer, GRANT_LEASE, ttlMillis);
      case Command.RenewLeases(var leases) -> {
        writeNumber(writer, RENEW_LEASES, leases.size());
        leases.forEach(writer::varint);
      }
      case Command.CheckpointLeases(var term, var leases) -> {
        writeNumber(writer, CHECKPOINT_LEASES, term);
        writer.varint(leases.size());
        for (Command.Remaining each : leases) {
          writer.varint(each.lease());
          writer.varint(each.renewals());
          writer.varint(each.remainingMillis());
        }
      }
      case Command.ExpireLeases(var term, var leases) -> {
        writeNumber(writer, EXPIRE_LEASES, term);
        writer.varint(leases.size());
        for (Command.Expiring each : leases) {
          writer.varint(each.lease());
          writer.varint(each.renewals());
        }
      }
      case Command.RevokeLease(var lease) -> writeNumber(writer, REVOKE_LEASE, lease);
    }
  }

  static void write(PayloadWriter writer, Command.LockCommand command) {
    switch (command) {
      case Command.Acquire acquire -> {
        writer.number8(ACQUIRE);
        writer.text(acquire.lock());
        writer.varint(acquire.lease());
        writer.text(acquire.holder());
        acquire.share().write(writer);
        writer.bool(acquire.onlyIfFree());
      }
      case Command.Leave(var lock, var ticket) -> {
        writer.number8(LEAVE);
        writer.text(lock);
        writer.varint(ticket);
      }
      case Command.Proclaim(var guard, var value) -> {
        writer.number8(PROCLAIM);
        writer.text(guard.fence());
        writer.varint(guard.token());
        writer.bytes(value);
      }
    }
  }

  /** Reads a command with this code. */
  static Command readCommand(int code, PayloadReader reader) {
    return switch (code) {
      case GRANT_LEASE -> new Command.GrantLease(reader.varint());
      case RENEW_LEASES -> new Command.RenewLeases(readList(reader, 1, reader::varint));
      case CHECKPOINT_LEASES ->
          new Command.CheckpointLeases(
              reader.varint(),
              readList(
                  reader,
                  3,
                  () -> new Command.Remaining(reader.varint(), reader.varint(), reader.varint())));
      case EXPIRE_LEASES ->
          new Command.ExpireLeases(
              reader.varint(),
              readList(reader, 2, () -> new Command.Expiring(reader.varint(), reader.varint())));
      case REVOKE_LEASE -> new Command.RevokeLease(reader.varint());
      case ACQUIRE ->
          new Command.Acquire(
              reader.text(), reader.varint(), reader.text(), LockShare.read(reader), reader.bool());
      case LEAVE -> new Command.Leave(reader.text(), reader.varint());
      case PROCLAIM ->
          new Command.Proclaim(new Guard(reader.text(), reader.varint()), reader.bytes());
      default -> throw reader.malformed("command code " + code);
    };
  }

  static void write(PayloadWriter writer, Outcome.OfLease outcome) {
    switch (outcome) {
      case Outcome.LeaseGranted(var lease, var ttlMillis) -> {
        writeNumber(writer, LEASE_GRANTED, lease);
        writer.varint(ttlMillis);
      }
      case Outcome.LeasesRenewed(var ended) -> {
        writeNumber(writer, LEASES_RENEWED, ended.size());
        ended.forEach(writer::varint);
      }
      case Outcome.LeasesCheckpointed(var count) -> writeNumber(writer, LEASES_CHECKPOINTED, count);
      case Outcome.LeasesExpired(var count) -> writeNumber(writer, LEASES_EXPIRED, count);
      case Outcome.LeaseRevoked(var existed, var deletedKeys, var revision) -> {
        writer.number8(LEASE_REVOKED);
        writer.bool(existed);
        writer.varint(deletedKeys);
        writer.varint(revision);
      }
    }
  }

  static void write(PayloadWriter writer, Outcome.OfLock outcome) {
    switch (outcome) {
      case Outcome.Acquired(var ticket, var token, var position, var state) -> {
        writeNumber(writer, ACQUIRED, ticket);
        writer.varint(token);
        writer.varint(position);
        OutcomeCodec.writeFence(writer, state);
      }
      case Outcome.Left(var existed, var token, var revision) -> {
        writer.number8(LEFT);
        writer.bool(existed);
        writer.varint(token);
        writer.varint(revision);
      }
      case Outcome.Proclaimed(var revision, var hlc) -> {
        writeNumber(writer, PROCLAIMED, revision);
        writer.number64(hlc);
      }
    }
  }

  /** Reads an outcome with this code. */
  static Outcome readOutcome(int code, PayloadReader reader) {
    return switch (code) {
      case LEASE_GRANTED -> new Outcome.LeaseGranted(reader.varint(), reader.varint());
      case LEASES_RENEWED -> new Outcome.LeasesRenewed(readList(reader, 1, reader::varint));
      case LEASES_CHECKPOINTED -> new Outcome.LeasesCheckpointed(reader.smallNumber());
      case LEASES_EXPIRED -> new Outcome.LeasesExpired(reader.smallNumber());
      case LEASE_REVOKED ->
          new Outcome.LeaseRevoked(reader.bool(), reader.varint(), reader.varint());
      case ACQUIRED ->
          new Outcome.Acquired(
              reader.varint(), reader.varint(), reader.varint(), OutcomeCodec.readFence(reader));
      case LEFT -> new Outcome.Left(reader.bool(), reader.varint(), reader.varint());
      case PROCLAIMED -> new Outcome.Proclaimed(reader.varint(), reader.number64());
      default -> throw reader.malformed("outcome code " + code);
    };
  }

  private static void writeNumber(PayloadWriter writer, int code, long number) {
    writer.number8(code);
    writer.varint(number);
  }

  private static <T> List<T> readList(PayloadReader reader, int leastBytesEach, Supplier<T> item) {
    int count = reader.count(leastBytesEach);
    List<T> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(item.get());
    }
    return List.copyOf(items);
  }
}
