package dev.palisade.raft.replica;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Shares;
import dev.palisade.raft.core.Effect.Outcome;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Event.SnapshotEvent;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The input that waits for a replica's turn. Both calls and messages of peers have a limit in
 * bytes. Beyond it, calls are refused with OVERLOADED, and messages are dropped, which Raft
 * tolerates. A peer that floods this replica loses only its own messages. The caller that admits
 * reads and calls limits their number. Any thread may add; only the replica removes.
 *
 * @param <R> the state machine's result
 */
final class Inbox<R> {
  /** Something other than a call or a read. */
  sealed interface Input {
    record Incoming(NodeId from, Message message, EntryBatch entries) implements Input {}

    record Persisted(long sequence) implements Input {}

    record Transfer(NodeId to, BiConsumer<Boolean, String> ended) implements Input {}

    record Change(Event.MembershipRequested request, BiConsumer<Outcome, String> ended)
        implements Input {}

    record Snapshots(SnapshotEvent event) implements Input {}

    record Supports(NodeId node, int level) implements Input {}

    record Connected(NodeId peer, long run) implements Input {}

    record Reported(NodeId by, StateReport report) implements Input {}

    record Gone(NodeId peer) implements Input {}

    record Traced(TracedEntry entry) implements Input {}
  }

  private static final long MAX_WAITING_CALL_BYTES = 64L << 20;

  /**
   * The share of one peer is more than leaders have in flight by default, and more than two frames
   * of the largest size.
   */
  private static final long MAX_INCOMING_BYTES = 32L << 20;

  /** About the size of a message without its entries. */
  private static final long MESSAGE_BYTES = 512;

  /** How many times its payload a configuration takes. */
  private static final int HEAP_OF_MEMBERSHIP = 8;

  /** The approximate limit of one proposal, so that its first commands do not wait long. */
  private static final long MAX_PROPOSAL_BYTES = 1L << 20;

  private final ConcurrentLinkedQueue<Input> inputs = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<List<PendingProposal<R>>> calls =
      new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<PendingRead> reads = new ConcurrentLinkedQueue<>();

  /** Bytes by the number of the peer. */
  private final Shares<Integer> incoming = new Shares<>(MAX_INCOMING_BYTES);

  private final AtomicLong waitingCallBytes = new AtomicLong();
  private final Runnable signal;

  Inbox(Runnable signal) {
    this.signal = signal;
  }

  void receive(NodeId from, Message message, EntryBatch entries) {
    addOfPeer(new Input.Incoming(from, message, entries));
  }

  void persisted(long sequence) {
    add(new Input.Persisted(sequence));
  }

  void transfer(NodeId to, BiConsumer<Boolean, String> ended) {
    add(new Input.Transfer(to, ended));
  }

  void change(Event.MembershipRequested request, BiConsumer<Outcome, String> ended) {
    add(new Input.Change(request, ended));
  }

  void snapshot(SnapshotEvent event) {
    add(new Input.Snapshots(event));
  }

  void supports(NodeId node, int level) {
    addOfPeer(new Input.Supports(node, level));
  }

  /** Never dropped, since the peer's later messages may pass. */
  void connected(NodeId peer, long run) {
    add(new Input.Connected(peer, run));
  }

  void reported(NodeId by, StateReport report) {
    addOfPeer(new Input.Reported(by, report));
  }

  void traced(TracedEntry entry) {
    addOfPeer(new Input.Traced(entry));
  }

  void gone(NodeId peer) {
    addOfPeer(new Input.Gone(peer));
  }

  void propose(List<PendingProposal<R>> batch) {
    long bytes = bytesOf(batch);
    if (waitingCallBytes.addAndGet(bytes) > MAX_WAITING_CALL_BYTES && bytes > 0) {
      waitingCallBytes.addAndGet(-bytes);
      batch.forEach(call -> call.refused(Refusal.OVERLOADED));
      return;
    }
    calls.add(batch);
    signal.run();
  }

  void read(PendingRead read) {
    reads.add(read);
    signal.run();
  }

  @Nullable Input next() {
    Input input = inputs.poll();
    if (input != null) {
      long bytes = bytesOfPeer(input);
      if (bytes > 0) {
        incoming.giveBack(peerOf(input), bytes);
      }
    }
    return input;
  }

  ReplicaFigures.Queue waitingCalls() {
    return new ReplicaFigures.Queue(waitingCallBytes.get(), MAX_WAITING_CALL_BYTES);
  }

  ReplicaFigures.Queue waitingMessages() {
    return new ReplicaFigures.Queue(incoming.taken(), MAX_INCOMING_BYTES);
  }

  boolean hasCalls() {
    return !calls.isEmpty();
  }

  /** Whether the waiting calls are so long that further ones would not make them cheaper. */
  boolean fillsProposal() {
    return waitingCallBytes.get() >= MAX_PROPOSAL_BYTES / 4;
  }

  /** Removes the calls of the next proposal, and ends those whose deadline has passed. */
  List<PendingProposal<R>> takeCalls(long nowNanos) {
    List<PendingProposal<R>> taken = new ArrayList<>();
    long bytes = 0;
    while (bytes < MAX_PROPOSAL_BYTES) {
      List<PendingProposal<R>> batch = calls.poll();
      if (batch == null) {
        break;
      }
      long batchBytes = bytesOf(batch);
      giveBackCalls(batchBytes);
      bytes += batchBytes;
      for (PendingProposal<R> call : batch) {
        if (call.deadlineNanos() - nowNanos < 0) {
          call.expired();
        } else {
          taken.add(call);
        }
      }
    }
    if (!calls.isEmpty()) {
      signal.run(); // The rest waits for the next turn.
    }
    return taken;
  }

  /** Removes all waiting reads, and ends those whose deadline has passed. */
  List<PendingRead> takeReads(long nowNanos) {
    List<PendingRead> taken = new ArrayList<>();
    for (PendingRead read = reads.poll(); read != null; read = reads.poll()) {
      if (read.deadlineNanos() - nowNanos < 0) {
        read.expired();
      } else {
        taken.add(read);
      }
    }
    return taken;
  }

  /** Ends what is left, since no turn will follow. */
  void refuseAll() {
    for (List<PendingProposal<R>> batch = calls.poll(); batch != null; batch = calls.poll()) {
      batch.forEach(call -> call.refused(Refusal.NOT_LEADER));
    }
    for (PendingRead read = reads.poll(); read != null; read = reads.poll()) {
      read.refused(Refusal.NOT_LEADER);
    }
  }

  /** Messages beyond a peer's share are dropped, as a network may do. */
  private void addOfPeer(Input input) {
    if (incoming.take(peerOf(input), bytesOfPeer(input))) {
      add(input);
    }
  }

  /** Whose share it counts for; 0 is for input that names no peer. */
  private static int peerOf(Input input) {
    return switch (input) {
      case Input.Incoming(var from, _, _) -> from.value();
      case Input.Supports(var node, _) -> node.value();
      case Input.Reported(var by, _) -> by.value();
      case Input.Gone(var peer) -> peer.value();
      case Input.Connected(var peer, _) -> peer.value();
      case Input.Traced _, Input.Persisted _, Input.Transfer _, Input.Change _, Input.Snapshots _ ->
          0;
    };
  }

  /** Its size for the limit on messages of peers; 0 for input that does not come from peers. */
  private static long bytesOfPeer(Input input) {
    return switch (input) {
      case Input.Incoming(_, Message.InstallSnapshot(_, var offered), _) ->
          MESSAGE_BYTES + (long) HEAP_OF_MEMBERSHIP * offered.membership().payloadBytes();
      case Input.Incoming(_, _, var entries) -> MESSAGE_BYTES + entries.ids().totalStoredBytes();
      case Input.Reported _, Input.Supports _, Input.Gone _, Input.Traced _ -> MESSAGE_BYTES;
      case Input.Persisted _,
          Input.Transfer _,
          Input.Change _,
          Input.Snapshots _,
          Input.Connected _ ->
          0;
    };
  }

  private void giveBackCalls(long bytes) {
    long left = waitingCallBytes.addAndGet(-bytes);
    Invariant.check(
        left >= 0,
        "the bytes in the inbox are never negative: %d bytes after %d were taken",
        left,
        bytes);
  }

  private void add(Input input) {
    inputs.add(input);
    signal.run();
  }

  private static long bytesOf(List<? extends PendingProposal<?>> batch) {
    long bytes = 0;
    for (PendingProposal<?> call : batch) {
      bytes += call.payload().remaining();
    }
    return bytes;
  }
}
