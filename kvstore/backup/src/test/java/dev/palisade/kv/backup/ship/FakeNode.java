package dev.palisade.kv.backup.ship;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A node with the real actors of a backup. Of its two files, one never changes. */
final class FakeNode implements Source, LastSeen.Memory {
  private static final ByteBuffer PUT =
      RequestCodec.encode(
          new Request(null, new Command.Put(new byte[1], new byte[1], List.of(), false)));

  final TreeMap<Long, ByteBuffer> log;
  List<ClockFault> clockFaults = List.of();
  private final List<TermStart> termStarts;
  private final FakeTarget target;
  private final TimeSource time;
  private final Policy policy;
  Optional<LastSeen.Note> note = Optional.empty();
  Keeper keeper;
  LagWatch lag;
  boolean leads;
  boolean hasFiles = true;
  boolean knowsLeader = true;
  long aheadMillis;

  FakeNode(FakeTarget target, TimeSource time, Policy policy) {
    this(target, time, policy, new TreeMap<>(), new ArrayList<>());
  }

  private FakeNode(
      FakeTarget target,
      TimeSource time,
      Policy policy,
      TreeMap<Long, ByteBuffer> log,
      List<TermStart> termStarts) {
    this.target = target;
    this.time = time;
    this.policy = policy;
    this.log = log;
    this.termStarts = termStarts;
    restart();
  }

  /** It applies whatever this one does. */
  FakeNode follower(FakeTarget seen) {
    return new FakeNode(seen, time, policy, log, termStarts);
  }

  FakeNode copy() {
    return new FakeNode(target, time, policy, new TreeMap<>(log), new ArrayList<>(termStarts));
  }

  void restart() {
    keeper = new Keeper(this, target, time, policy, this);
    lag = new LagWatch(this, keeper, time, policy);
  }

  void lead() {
    leads = true;
    termStarts.add(new TermStart(termStarts.size() + 1, appliedIndex() + 1, nextHlc()));
    idle();
  }

  void write() {
    append(EntryKind.COMMAND, PUT.duplicate());
  }

  void idle() {
    append(EntryKind.NO_OP, ByteBuffer.allocate(0));
  }

  void dropLog() {
    log.headMap(appliedIndex()).clear();
  }

  private void append(EntryKind kind, ByteBuffer payload) {
    EntryId id = new EntryId(appliedIndex() + 1, termStarts.size());
    log.put(id.index(), EntryCodec.encode(id, kind, nextHlc(), payload));
  }

  private long nextHlc() {
    return Math.max((time.wallMillis() + aheadMillis) << 16, log.isEmpty() ? 0 : last().hlc() + 1);
  }

  private Entry last() {
    return EntryCodec.decode(log.lastEntry().getValue());
  }

  @Override
  public long leadingTerm() {
    return leads ? termStarts.size() : 0;
  }

  @Override
  public boolean knowsLeader() {
    return knowsLeader;
  }

  @Override
  public long appliedIndex() {
    return log.isEmpty() ? 0 : log.lastKey();
  }

  @Override
  public Optional<EntryBatch> read(long from, int maxBytes) {
    return Optional.ofNullable(log.get(from))
        .map(record -> EntryCodec.split(record.duplicate(), from));
  }

  @Override
  public List<TermStart> termStarts() {
    return termStarts;
  }

  @Override
  public List<ClockFault> clockFaults() {
    return clockFaults;
  }

  @Override
  public void takeSnapshot(Consumer<Optional<Source.Held>> taken) {
    Snapshot snapshot =
        new Snapshot(last().id(), Membership.ofVoters(List.of(new NodeId(1))), "any");
    taken.accept(
        Optional.of(
            new Source.Held(
                snapshot,
                last().hlc(),
                ByteBuffer.allocate(0),
                List.of(part("same"), part("own" + appliedIndex())),
                () -> {})));
  }

  private static Part part(String name) {
    CRC32C crc = new CRC32C();
    crc.update(StandardCharsets.UTF_8.encode(name));
    return new Part(name, name.length(), (int) crc.getValue());
  }

  @Override
  public Optional<ByteBuffer> readFile(Source.Held held, String file, long offset, int maxBytes) {
    return hasFiles ? Optional.of(StandardCharsets.UTF_8.encode(file)) : Optional.empty();
  }

  @Override
  public Optional<LastSeen.Note> load() {
    return note;
  }

  @Override
  public void save(LastSeen.Note next) {
    note = Optional.of(next);
  }

  @Override
  public String place() {
    return "the note";
  }
}
