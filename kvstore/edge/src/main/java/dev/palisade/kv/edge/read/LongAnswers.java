package dev.palisade.kv.edge.read;

import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.keys.PairSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * The answers of a node that leave in pieces: it limits their number, and the memory of their
 * pieces. Those may take half of the {@link AnswerMemory}, so other answers find room however many
 * clients stall. Thread-safe.
 */
public final class LongAnswers {
  /** An answer of up to so many pieces is built at once, which spares it the measuring. */
  private static final int INLINE_PIECES = 16;

  /** One connection gets one of so many parts of each limit. */
  private static final int SHARES = 4;

  /** Each range of a transaction has a reader in the heap, so this many count as another answer. */
  private static final int SOURCES_AN_ANSWER = 64;

  private static final int MOST_READING_AHEAD = 2;

  /** A large piece is as long as so many others. */
  private static final int PIECES_AT_ONCE = 4;

  private final ClientLimits.LongAnswers limits;
  private final AnswerMemory memory;
  private final RangeReader reader;
  private final ClientTurns turns;

  /** With the bytes of the piece that each holds. */
  private final LinkedHashMap<LongAnswer, Long> open = new LinkedHashMap<>();

  /** Steps that try again once a piece has left. */
  private final LinkedHashMap<LongAnswer, Runnable> waiting = new LinkedHashMap<>();

  public LongAnswers(
      ClientLimits.LongAnswers limits, AnswerMemory memory, RangeReader reader, ClientTurns turns) {
    this.limits = limits;
    this.memory = memory;
    this.reader = reader;
    this.turns = turns;
  }

  public int pieceBytes() {
    return limits.pieceBytes();
  }

  /**
   * Each piece waits for a turn of two threads, which takes long on a busy node. So answers that
   * may read ahead also read large pieces, as far as all of them fit the share of one connection.
   */
  int nextPieceBytes() {
    long fitting = memory.share().limit() / 2 / SHARES / MOST_READING_AHEAD;
    return mayReadAhead()
        ? Math.clamp(fitting, pieceBytes(), PIECES_AT_ONCE * pieceBytes())
        : pieceBytes();
  }

  /** The size beyond which an answer should leave in pieces. */
  public int inlineBytes() {
    return (int) Math.min((long) INLINE_PIECES * pieceBytes(), Limits.ANSWER_BYTES);
  }

  /**
   * Whether another one may begin. A write must ask before it knows that its answer is long, so it
   * has twice the room, which reads cannot use up.
   */
  public synchronized boolean hasRoom(Connection connection, boolean isOfWrite) {
    int most = limits.count() * (isOfWrite ? 2 : 1);
    return count(_ -> true) < most && SHARES * count(connection::equals) < most;
  }

  /** Begins one, which owns the view from now on. */
  public synchronized LongAnswer open(
      Connection connection, StateView view, List<PairSource> sources) {
    view.idle();
    LongAnswer answer = new LongAnswer(connection, view, sources, this, reader, turns);
    open.put(answer, 0L);
    return answer;
  }

  /**
   * Whether an answer may hold a second piece, which no budget counts. That gains only while the
   * reader is often idle.
   */
  synchronized boolean mayReadAhead() {
    return open.size() <= MOST_READING_AHEAD;
  }

  /** How many are under way, and the limit. */
  public synchronized EdgeFigures.Share share() {
    return new EdgeFigures.Share(count(_ -> true), limits.count());
  }

  private long count(Predicate<Connection> whose) {
    return open.keySet().stream()
        .filter(each -> whose.test(each.connection()))
        .mapToLong(each -> 1 + each.sources().size() / SOURCES_AN_ANSWER)
        .sum();
  }

  /**
   * Whether the answer may read a piece now. If it is open but has no room, the retry runs later.
   */
  synchronized boolean mayRead(LongAnswer answer, Runnable retry) {
    if (!open.containsKey(answer)) {
      return false;
    }
    long all = 0;
    long ofConnection = 0;
    for (var each : open.entrySet()) {
      all += each.getValue();
      ofConnection += each.getKey().connection().equals(answer.connection()) ? each.getValue() : 0;
    }
    boolean hasRoom = Math.max(all, SHARES * ofConnection) <= memory.share().limit() / 2;
    if (!hasRoom) {
      waiting.put(answer, retry);
    }
    return hasRoom;
  }

  synchronized void hold(LongAnswer answer, long bytes) {
    if (open.replace(answer, 0L, bytes)) {
      memory.reserveAnyway(answer.connection(), bytes);
    }
  }

  /** Its piece has left; those that wait for room go before its next one. */
  void release(LongAnswer answer) {
    free(answer, false).forEach(Runnable::run);
  }

  void closed(LongAnswer answer) {
    free(answer, true).forEach(Runnable::run);
  }

  private synchronized List<Runnable> free(LongAnswer answer, boolean isClosed) {
    waiting.remove(answer);
    Long bytes = isClosed ? open.remove(answer) : open.replace(answer, 0L);
    if (bytes == null || bytes == 0) {
      return List.of();
    }
    memory.unreserve(answer.connection(), bytes);
    List<Runnable> retries = List.copyOf(waiting.values());
    waiting.clear();
    return retries;
  }
}
