package dev.palisade.kv.state.command;

/** The part of {@link RequestCodec} and {@link OutcomeCodec} for quotas. Stateless, thread-safe. */
final class QuotaCodec {
  // On disk and on the wire: never renumber.
  static final int SET = 50;
  static final int REMOVE = 51;

  // Outcomes. On disk: never renumber.
  static final int WAS_SET = 50;
  static final int WAS_REMOVED = 51;
  static final int OVER = 52;

  private QuotaCodec() {}

  static void write(PayloadWriter writer, Command.QuotaCommand command) {
    switch (command) {
      case Command.SetQuota(var prefix, var limitBytes) -> {
        writer.number8(SET);
        writer.bytes(prefix);
        writer.varint(limitBytes);
      }
      case Command.RemoveQuota(var prefix) -> {
        writer.number8(REMOVE);
        writer.bytes(prefix);
      }
    }
  }

  static void write(PayloadWriter writer, Outcome.QuotaSet set) {
    writer.number8(WAS_SET);
    writer.varint(set.usedBytes());
    writer.bool(set.counted());
  }

  static void write(PayloadWriter writer, Outcome.OverQuota over) {
    writer.number8(OVER);
    writer.bytes(over.prefix());
    writer.varint(over.usedBytes());
    writer.varint(over.limitBytes());
    writer.varint(over.addedBytes());
  }

  static Outcome.OverQuota readOver(PayloadReader reader) {
    return new Outcome.OverQuota(reader.bytes(), reader.varint(), reader.varint(), reader.varint());
  }
}
