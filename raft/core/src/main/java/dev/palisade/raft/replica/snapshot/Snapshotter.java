package dev.palisade.raft.replica.snapshot;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Event.SnapshotEvent;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotStore;
import dev.palisade.raft.replica.spi.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of the state when the log has grown, fetches those that a leader offers, and
 * sends its own to others. A passive actor: its caller decides when to run it, one turn at a time,
 * and separately from the other actors, since its turns take long. Any thread may call the other
 * methods.
 */
public final class Snapshotter {
  /** Requests, and answers of up to 1 MiB: each replica that fetches has one in flight. */
  private static final int MOST_WAITING_OF_PEERS = 16;

  /** The shortest time between two snapshots that somebody wished for. */
  private static final long BETWEEN_WISHES_NANOS = 1_000_000_000L;

  /** Each entry in the log takes memory. */
  private static final long MOST_ENTRIES_FOR_ARCHIVE = 2_000_000;

  private record Backlog(LongSupplier from, long mostBytes) {}

  private sealed interface Input {
    record Fetch(NodeId from, Snapshot snapshot) implements Input {}

    record Asked(NodeId by, SnapshotMessage.Question question) implements Input {}

    record Answered(NodeId by, SnapshotMessage.Answer answer) implements Input {}
  }

  private final SnapshotStore store;
  private final SnapshotOptions options;
  private final Transport transport;
  private final TimeSource time;
  private final Runnable signal;
  private final Membership initial;
  private final Consumer<SnapshotEvent> events;
  private final ConcurrentLinkedQueue<Input> inputs = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Consumer<Snapshot>> wishes = new ConcurrentLinkedQueue<>();

  private final SnapshotRetention retention = new SnapshotRetention();

  private final SentSnapshots sent = new SentSnapshots();
  private final AtomicInteger waitingOfPeers = new AtomicInteger();

  /** How much the entries count that were applied since the last snapshot. */
  private final AtomicLong appliedBytes = new AtomicLong();

  /** How much the entries count that were applied since retention last heard of a snapshot. */
  private long grownBytes;

  /** When a snapshot was last taken because of a wish. */
  private long wishedNanos;

  private volatile Backlog backlog = new Backlog(() -> Long.MAX_VALUE, 0);
  private @Nullable SnapshotFetch fetch;
  private volatile long deadlineNanos = Long.MAX_VALUE;

  /**
   * @param initial the membership until a snapshot has one
   * @param events gets the events for the core
   */
  public Snapshotter(
      SnapshotStore store,
      SnapshotOptions options,
      Membership initial,
      Transport transport,
      TimeSource time,
      Runnable signal,
      Consumer<SnapshotEvent> events) {
    this.store = store;
    this.options = options;
    this.initial = initial;
    this.transport = transport;
    this.time = time;
    this.signal = signal;
    this.events = events;
    wishedNanos = time.monotonicNanos() - BETWEEN_WISHES_NANOS;
  }

  /** Entries with this many bytes were applied before this run and are not in a snapshot. */
  public void appliedBefore(long bytes) {
    appliedBytes.set(bytes);
  }

  /** A request of a replica that fetches a snapshot from this one. */
  public void asked(NodeId by, SnapshotMessage.Question question) {
    addOfPeer(new Input.Asked(by, question));
  }

  /** An answer of the replica from which this one fetches a snapshot. */
  public void answered(NodeId by, SnapshotMessage.Answer answer) {
    addOfPeer(new Input.Answered(by, answer));
  }

  /**
   * Takes a snapshot, due or not: on the next turn, or one second after the last one that was
   * wished for. So all who wish for one meanwhile get the same.
   *
   * @param taken gets the snapshot, on this actor's turn
   */
  public void takeNow(Consumer<Snapshot> taken) {
    wishes.add(taken);
    signal.run();
  }

  /** Takes a snapshot now if three fifths of the log for the next one are applied. */
  public void takeIfSoonDue() {
    if (appliedBytes.get() >= options.logBytes() / 5 * 3) {
      takeNow(_ -> {});
    }
  }

  /** The requests and answers of peers that wait for a turn. */
  public QueueUse queue() {
    return new QueueUse("snapshot_messages", waitingOfPeers.get(), MOST_WAITING_OF_PEERS);
  }

  public SentSnapshots sent() {
    return sent;
  }

  /** When a turn is due even without input, in monotonic nanoseconds. */
  public long nextDeadlineNanos() {
    return deadlineNanos;
  }

  /**
   * Runs a turn.
   *
   * @return whether there was anything to do
   * @throws IOException if the disk fails; the replica must stop
   */
  public boolean runOnce() throws IOException {
    boolean worked = takeIfDue();
    for (Input input = inputs.poll(); input != null; input = inputs.poll()) {
      if (!(input instanceof Input.Fetch)) {
        int left = waitingOfPeers.decrementAndGet();
        Invariant.check(left >= 0, "only what waited is taken");
      }
      handle(input);
      worked = true;
    }
    if (fetch != null) {
      fetch.timePassed(time.monotonicNanos());
      endFetch();
    }
    deadlineNanos =
        Math.min(
            fetch == null ? Long.MAX_VALUE : fetch.deadlineNanos(),
            wishes.isEmpty() ? Long.MAX_VALUE : wishedNanos + BETWEEN_WISHES_NANOS);
    return worked;
  }

  /** This snapshot is being offered to a follower. Only the replica calls it. */
  public void offered(Snapshot snapshot) {
    retention.offered(snapshot, time.monotonicNanos());
  }

  /** The log must keep the entries from this index on. */
  public long neededFrom() {
    long lowest = retention.lowestIndex(time.monotonicNanos());
    return lowest == Long.MAX_VALUE ? lowest : lowest + 1;
  }

  /** Keeps the log from the index that an archive lacks, but at most so many bytes of it. */
  public void keepForArchive(LongSupplier neededFrom, long mostBytes) {
    backlog = new Backlog(neededFrom, mostBytes);
  }

  /** The first index to keep after this snapshot: the given one, or less for an archive. */
  public long keptForArchive(Wal wal, Snapshot snapshot, long kept) {
    long needed = backlog.from.getAsLong();
    if (needed >= kept) {
      return kept;
    }
    long bound = wal.firstOfNewest(snapshot.index(), backlog.mostBytes, MOST_ENTRIES_FOR_ARCHIVE);
    return Math.clamp(bound, needed, kept);
  }

  /** Fetches this snapshot, and ends an earlier fetch. Only the replica calls it. */
  public void fetch(NodeId from, Snapshot snapshot) {
    add(new Input.Fetch(from, snapshot));
  }

  /** This many entries with this many bytes were applied. Only the applier calls it. */
  public void applied(long entries, long bytes) {
    if (appliedBytes.addAndGet(options.counted(entries, bytes)) >= options.logBytes()) {
      signal.run();
    }
  }

  /** A snapshot has replaced the state. Only the applier calls it. */
  public void installed() {
    appliedBytes.set(0);
  }

  private boolean takeIfDue() throws IOException {
    long now = time.monotonicNanos();
    boolean isWished = !wishes.isEmpty() && now - wishedNanos >= BETWEEN_WISHES_NANOS;
    if (!isWished && appliedBytes.get() < options.logBytes()) {
      return false;
    }
    List<Consumer<Snapshot>> asked = new ArrayList<>();
    for (var wish = wishes.poll(); wish != null; wish = wishes.poll()) {
      asked.add(wish);
    }
    if (!asked.isEmpty()) {
      wishedNanos = now;
    }
    grownBytes += appliedBytes.getAndSet(0);
    Snapshot before = store.newest();
    Snapshot snapshot = store.take(before == null ? initial : before.membership());
    if (grownBytes >= options.logBytes()) { // Wishes alone never end a follower's fetch.
      grownBytes = 0;
      retention.tookAnother();
    }
    store.deleteOld(retention.references(now));
    events.accept(new Event.SnapshotTaken(snapshot));
    asked.forEach(wish -> wish.accept(snapshot));
    return true;
  }

  private void handle(Input input) throws IOException {
    switch (input) {
      case Input.Fetch(var from, var snapshot) -> {
        fetch = new SnapshotFetch(from, snapshot, store, transport, options.chunkBytes());
        fetch.ask(time.monotonicNanos());
      }
      case Input.Asked(var by, var question) -> {
        retention.asked(question.reference(), time.monotonicNanos());
        SnapshotMessage.Answer answer = answer(question);
        sent.answered(by, answer);
        transport.answer(by, answer);
      }
      case Input.Answered(var by, var answer) -> {
        if (fetch != null) {
          fetch.answered(by, answer, time.monotonicNanos());
          endFetch();
        }
      }
    }
  }

  private SnapshotMessage.Answer answer(SnapshotMessage.Question question) throws IOException {
    String reference = question.reference();
    Optional<SnapshotMessage.Answer> found =
        switch (question) {
          case SnapshotMessage.AskParts _ -> parts(reference);
          case SnapshotMessage.AskBytes ask -> bytes(ask);
        };
    return found.orElseGet(() -> new SnapshotMessage.Gone(reference));
  }

  private Optional<SnapshotMessage.Answer> parts(String reference) throws IOException {
    Snapshot newest = store.newest();
    Optional<List<SnapshotStore.Part>> parts = store.parts(reference);
    if (parts.isEmpty() && newest != null && newest.reference().equals(reference)) {
      takeNow(_ -> {}); // The snapshot was damaged, so others need a new one.
    }
    return parts.map(found -> new SnapshotMessage.Parts(reference, found));
  }

  private Optional<SnapshotMessage.Answer> bytes(SnapshotMessage.AskBytes ask) throws IOException {
    int most = Math.min(ask.maxBytes(), options.chunkBytes());
    Optional<ByteBuffer> read = store.read(ask.reference(), ask.part(), ask.offset(), most);
    return read.map(
        bytes ->
            new SnapshotMessage.Bytes(
                ask.reference(), ask.part(), ask.offset(), SnapshotFetch.crc32c(bytes), bytes));
  }

  private void endFetch() {
    SnapshotFetch current = fetch;
    if (current == null || current.state() == SnapshotFetch.State.UNDER_WAY) {
      return;
    }
    fetch = null;
    events.accept(
        current.state() == SnapshotFetch.State.DONE
            ? new Event.SnapshotFetched(current.snapshot())
            : new Event.SnapshotFailed(current.snapshot()));
  }

  /**
   * Messages beyond the limit are dropped, as a network may do; the replica that fetches asks
   * again.
   */
  private void addOfPeer(Input input) {
    if (waitingOfPeers.incrementAndGet() > MOST_WAITING_OF_PEERS) {
      waitingOfPeers.decrementAndGet();
    } else {
      add(input);
    }
  }

  private void add(Input input) {
    inputs.add(input);
    signal.run();
  }
}
