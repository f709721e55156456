package dev.palisade.kv.backup.archive;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * An archive with a base an hour and a piece a second, which it makes up on request. Each piece has
 * one entry, and every seventh entry makes a revision. A base has a file of its own, and one that
 * it shares with the others of its day.
 */
final class LongArchive implements Archive, Replay.Loader {
  static final long HOUR = 3_600;
  static final long DAY = 24 * HOUR;
  private static final byte[] FILE = {1, 2, 3};

  final TreeSet<String> lost = new TreeSet<>();
  final TreeSet<String> flipped = new TreeSet<>();

  /** As S3 counts them: one for each thousand names. */
  long listings;

  long reads;
  int longestListing;

  private final TreeMap<String, byte[]> stored = new TreeMap<>();
  private final long lastIndex;

  LongArchive(long lastIndex) throws IOException {
    this.lastIndex = lastIndex;
    for (long index = HOUR; index <= lastIndex; index += HOUR) {
      List<Base.StoredFile> files =
          List.of(file("own", index), file("shared", Math.max(HOUR, index - index % DAY)));
      files.forEach(file -> put(file.chunks().getFirst(), FILE));
      base(index).write(this, new Base.Contents(ByteBuffer.allocate(8).putLong(0, index), files));
    }
  }

  /** A copy of the objects, without damage. */
  LongArchive(LongArchive original) {
    lastIndex = original.lastIndex;
    stored.putAll(original.stored);
  }

  static long timeOf(long index) {
    return Hlc.of(1_000 * index, 0);
  }

  static long revisionAt(long index) {
    return 1 + index / 7;
  }

  static Base base(long index) {
    return new Base(index, timeOf(index));
  }

  static String chunk(String file, long origin) {
    return file(file, origin).chunks().getFirst();
  }

  static String piece(long index) {
    return new LogPiece(index, index, timeOf(index), EntryCodec.chainOf(record(index)), 0).name();
  }

  /** Adds the piece of another node. */
  void addPiece(long first, long last) throws IOException {
    LogPiece.write(
        this, LongStream.rangeClosed(first, last).mapToObj(LongArchive::record).toList());
  }

  private static Base.StoredFile file(String name, long origin) {
    CRC32C crc = new CRC32C();
    crc.update(FILE);
    return new Base.StoredFile(new Part(name, FILE.length, (int) crc.getValue()), origin);
  }

  private static ByteBuffer record(long index) {
    return EntryCodec.encode(entry(index), 0);
  }

  private static Entry entry(long index) {
    return index % 7 == 0
        ? TestMachine.entry(
            index, timeOf(index), new Request(null, TestMachine.put("key", "value")))
        : new Entry(new EntryId(index, 1), EntryKind.NO_OP, timeOf(index), ByteBuffer.allocate(0));
  }

  @Override
  public void put(String name, byte[] content) {
    stored.put(name, content);
  }

  @Override
  public void delete(String name) {
    lost.add(name);
  }

  @Override
  public byte[] get(String name) throws IOException {
    reads++;
    if (lost.contains(name) || flipped.contains(name)) {
      throw new DamagedException(name, "is unreadable");
    }
    byte[] bytes = stored.get(name);
    if (bytes == null) {
      ByteBuffer record = record(Names.numbers(name)[0]);
      bytes = new byte[record.remaining()];
      record.get(bytes);
    }
    return bytes;
  }

  @Override
  public List<Item> list(String folder, String after, int most) {
    List<Item> items = new ArrayList<>();
    if (folder.equals(Names.LOG)) {
      for (long index = Math.max(HOUR, Names.numbers(after)[0]);
          index <= lastIndex && items.size() < most;
          index++) {
        String name = piece(index);
        if (name.compareTo(after) > 0 && !lost.contains(name)) {
          items.add(new Item(name, 100));
        }
      }
    }
    int added = 0;
    for (var object : stored.subMap(after, false, folder + "~", false).entrySet()) {
      if (!lost.contains(object.getKey())) {
        items.add(new Item(object.getKey(), object.getValue().length));
        if (++added == most) {
          break;
        }
      }
    }
    items.sort(Comparator.comparing(Item::name));
    int count = Math.min(most, items.size());
    listings += Math.max(1, Math.ceilDiv(count, 1_000));
    longestListing = Math.max(longestListing, count);
    return items.subList(0, count);
  }

  @Override
  public long revisionOf(Base.Contents contents) {
    return revisionAt(contents.description().getLong(0));
  }

  /** A state whose history begins a few entries before the base. */
  @Override
  public KvStateMachine load(Base.Contents contents) throws IOException {
    for (Base.StoredFile file : Chunks.oldestFirst(contents.files())) {
      Chunks.copy(this, file, OutputStream.nullOutputStream());
    }
    long index = contents.description().getLong(0);
    MemoryStore store = new MemoryStore();
    AppliedPosition position = new AppliedPosition();
    StateHash hash = position.open(store);
    position.appliedIndex = index - 7;
    position.appliedTerm = 1;
    position.revision = revisionAt(index - 7);
    position.compactedRevision = position.revision;
    position.sweptRevision = position.revision;
    Batch batch = new Batch();
    batch.put(Layout.POSITION_KEY, position.row(hash));
    store.write(batch);
    KvStateMachine machine = new KvStateMachine(store);
    machine.apply(LongStream.rangeClosed(index - 6, index).mapToObj(LongArchive::entry).toList());
    return machine;
  }
}
