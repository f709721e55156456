package dev.palisade.kv.edge.read;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.keys.DeferredPairs;
import dev.palisade.kv.state.keys.PairSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The view from which one answer is produced as its client reads. Later writes and compactions do
 * not change it. Any thread may close it; steps begin in turns that serve clients, one at a time.
 */
public final class LongAnswer {
  private final Connection connection;
  private final StateView view;
  private final List<PairSource> sources;
  private final LongAnswers all;
  private final RangeReader reader;
  private final ClientTurns turns;
  private final AtomicLong bytesRead = new AtomicLong();
  private final AtomicLong keysRead = new AtomicLong();
  private volatile Reply.PiecesRead whenClosed = (_, _) -> {};
  private volatile boolean isClosed;

  LongAnswer(
      Connection connection,
      StateView view,
      List<PairSource> sources,
      LongAnswers all,
      RangeReader reader,
      ClientTurns turns) {
    this.connection = connection;
    this.view = view;
    this.sources = sources;
    this.all = all;
    this.reader = reader;
    this.turns = turns;
  }

  /** Where the pairs are that the result has left out; see {@link Deferral#sources}. */
  public List<PairSource> sources() {
    return sources;
  }

  public int pieceBytes() {
    return all.pieceBytes();
  }

  /** The size of a piece that is read now; larger while few answers are open. */
  public int nextPieceBytes() {
    return all.nextPieceBytes();
  }

  /** Whether the next step may begin while a piece of this size has not left. */
  public boolean mayReadAhead(int heldBytes) {
    return heldBytes <= nextPieceBytes() && all.mayReadAhead();
  }

  /** A reader, which only steps may advance. */
  public DeferredPairs pairs(PairSource source) {
    return view.pairs(source, pieceBytes()).reportingTo(keysRead::addAndGet);
  }

  /**
   * Does a little work on another thread, once there is room for a piece. One of the consumers
   * follows in a turn that serves clients, unless this is closed.
   *
   * @param bytes the size of its result, which counts until the next step
   */
  public <T> void step(
      Function<StateView, T> work,
      ToIntFunction<T> bytes,
      Consumer<T> then,
      Consumer<String> failed) {
    all.release(this);
    submit(
        new RangeReader.LongRead() {
          @Override
          public void run(StateView state, Runnable pause) {
            if (!all.mayRead(LongAnswer.this, () -> submit(this))) {
              return;
            }
            T result;
            try {
              result = work.apply(state);
            } finally {
              state.idle();
            }
            int size = bytes.applyAsInt(result);
            bytesRead.addAndGet(size);
            all.hold(LongAnswer.this, size);
            deliver(() -> then.accept(result));
          }

          @Override
          public void failed(String why) {
            deliver(() -> failed.accept(why));
          }
        });
  }

  /** Repeats a step that holds nothing, until it returns true. */
  public void repeat(Predicate<StateView> work, Runnable then, Consumer<String> failed) {
    step(
        work::test,
        _ -> 0,
        isDone -> {
          if (isDone) {
            then.run();
          } else {
            repeat(work, then, failed);
          }
        },
        failed);
  }

  /** Frees the view, once a running step has ended. Call it once. */
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    view.close();
    all.closed(this);
    whenClosed.took(bytesRead.get(), keysRead.get());
  }

  public void whenClosed(Reply.PiecesRead observer) {
    whenClosed = observer;
  }

  Connection connection() {
    return connection;
  }

  private void submit(RangeReader.LongRead step) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      view.retain();
    }
    reader.runStep(connection, view, step);
  }

  private void deliver(Runnable result) {
    turns.add(
        () -> {
          if (!isClosed) {
            result.run();
          }
        });
    turns.run();
  }
}
