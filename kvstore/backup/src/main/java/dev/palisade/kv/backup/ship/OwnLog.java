package dev.palisade.kv.backup.ship;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The entries that this node has applied, as far as its log still has them. Thread-safe. */
record OwnLog(Source source) {
  static final int PIECE_BYTES = 2 << 20;
  private static final int READ_BYTES = 512 << 10;

  /** The records from the first index on, until the last or until they have about this size. */
  List<ByteBuffer> records(long first, long last, long enoughBytes) throws IOException {
    List<ByteBuffer> records = new ArrayList<>();
    for (long bytes = 0; bytes < enoughBytes && first + records.size() <= last; ) {
      long next = first + records.size();
      Optional<EntryBatch> more = source.read(next, READ_BYTES);
      if (more.isEmpty()) {
        break;
      }
      List<ByteBuffer> read = more.get().records();
      records.addAll(read.subList(0, (int) Math.min(read.size(), last - next + 1)));
      bytes += read.stream().mapToInt(ByteBuffer::remaining).sum();
    }
    return records;
  }

  Optional<Long> chainAt(long index) throws IOException {
    return source.read(index, 1).map(one -> EntryCodec.chainOf(one.records().getFirst()));
  }

  Optional<Long> hlcAt(long index) throws IOException {
    return source.read(index, 1).map(one -> EntryCodec.decode(one.records().getFirst()).hlc());
  }

  /** Whether a client would miss this entry. Nobody misses the canary of an idle cluster. */
  static boolean isWrite(ByteBuffer record) {
    Entry entry = EntryCodec.decode(record);
    try {
      return entry.kind() == EntryKind.COMMAND
          && !changesNothing(RequestCodec.decode(entry.payload().duplicate()).command());
    } catch (MalformedPayloadException e) {
      return false;
    }
  }

  private static boolean changesNothing(Command command) {
    return command instanceof Command.Txn txn
        && txn.root().failure().isEmpty()
        && txn.guards().isEmpty()
        && txn.endLease() == 0
        && txn.root().allTokens().isEmpty()
        && txn.root().conditions().stream().anyMatch(OwnLog::neverHolds);
  }

  private static boolean neverHolds(Condition compare) {
    return compare instanceof Condition.Number number
        && number.operator() == Condition.Operator.GREATER
        && number.number() == Long.MAX_VALUE;
  }
}
