package dev.palisade.system.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The leader's side of a short history: its entries, the hash of the state after each, and a
 * snapshot. Its own disk never fails. Thread-safe once created.
 */
final class ScriptedLeader {
  static final NodeId ID = new NodeId(1);
  static final NodeId FOLLOWER = new NodeId(2);
  static final long TERM = 1;
  static final Membership MEMBERS = Membership.ofVoters(List.of(ID, FOLLOWER, new NodeId(3)));

  /** With a file for each of the first entries, a merge is due. */
  static final int FEW = 6;

  /** These entries end with so many rows that their memtable takes a while to copy. */
  static final int MANY = FEW + 100;

  /** A wide deletion, whose rows RocksDB ingests as files, and a compaction leave dead rows. */
  static final int COMPACTED = MANY + 2;

  static final int IN_SNAPSHOT = COMPACTED + 5;
  static final int ALL = IN_SNAPSHOT + 2;

  private final RocksState state;
  private final KvStateMachine machine;
  private final Snapshot snapshot;
  private final List<ByteBuffer> records = new ArrayList<>();
  private final List<byte[]> hashes = new ArrayList<>();
  private final EntryBatch log;

  ScriptedLeader(Path folder) throws IOException {
    state = RocksState.open(folder);
    machine = new KvStateMachine(state.store());
    hashes.add(machine.stateHash());
    Membership newest = MEMBERS.atFeatureLevel(FeatureLevel.newest());
    append(EntryKind.MEMBERSHIP, MembershipCodec.encode(newest));
    append(new Command.Grant("job", "first", false));
    putUpTo(FEW - 1, 10, 10);
    putUpTo(FEW, 10, 2_000); // It goes to a blob file.
    putUpTo(MANY - 1, 1_000, 10);
    append(new Command.Grant("job", "second", false));
    var half = new Command.KeyRange(key(10, 6), key(60, 6));
    append(new Command.Delete(half, List.of(), false));
    append(new Command.Compact(machine.revision()));
    putUpTo(IN_SNAPSHOT, 10, 10);
    snapshot = state.take(MEMBERS);
    putUpTo(ALL, 10, 10);
    int[] sizes = records.stream().mapToInt(ByteBuffer::remaining).toArray();
    EntryIds ids = EntryIds.ofTerm(1, TERM, sizes);
    log = new EntryBatch(ids.withMemberships(List.of(new MembershipEntry(1, newest))), records);
  }

  private void putUpTo(int index, int keyBytes, int valueBytes) {
    while (records.size() < index) {
      byte[] key = key(records.size() + 1, keyBytes);
      append(new Command.Put(key, new byte[valueBytes], List.of(), false));
    }
  }

  private static byte[] key(int index, int bytes) {
    return Arrays.copyOf(("key-" + index).getBytes(UTF_8), bytes);
  }

  private void append(Command command) {
    append(EntryKind.COMMAND, RequestCodec.encode(new Request(null, command)));
  }

  private void append(EntryKind kind, ByteBuffer payload) {
    long index = records.size() + 1L;
    ByteBuffer record = EntryCodec.encode(idAt(index), kind, index, payload);
    records.add(record);
    machine.apply(List.of(EntryCodec.decode(record.duplicate())));
    hashes.add(machine.stateHash());
  }

  static EntryId idAt(long index) {
    return index == 0 ? EntryId.ZERO : new EntryId(index, TERM);
  }

  EntryBatch entries(long after, long through) {
    if (after == through) {
      return EntryBatch.none(after + 1);
    }
    EntryBatch some = log.range(after + 1, through + 1);
    return new EntryBatch(some.ids(), some.records().stream().map(ByteBuffer::duplicate).toList());
  }

  byte[] hashAt(long index) {
    return hashes.get(Math.toIntExact(index));
  }

  Snapshot snapshot() {
    return snapshot;
  }

  synchronized SnapshotMessage.Answer answer(SnapshotMessage.Question question) throws IOException {
    String reference = question.reference();
    return switch (question) {
      case SnapshotMessage.AskParts _ ->
          new SnapshotMessage.Parts(reference, state.parts(reference).orElseThrow());
      case SnapshotMessage.AskBytes(_, var part, var offset, var maxBytes) -> {
        ByteBuffer bytes = state.read(reference, part, offset, maxBytes).orElseThrow();
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        yield new SnapshotMessage.Bytes(reference, part, offset, (int) crc.getValue(), bytes);
      }
    };
  }
}
