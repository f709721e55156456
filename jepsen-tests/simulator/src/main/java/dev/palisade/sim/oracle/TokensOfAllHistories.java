package dev.palisade.sim.oracle;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.Entry;
import java.util.TreeMap;

/**
 * Keeps {@link Oracle#TOKENS_NEVER_REPEAT} while a cluster loses its past again and again. Every
 * request has a number of its own, by which this oracle knows it in any history. An entry that
 * several histories share gives its token once. Not thread-safe.
 */
public final class TokensOfAllHistories {
  private static final long SESSION_MILLIS = 10_000;

  /** The request that got each token, and each session id. */
  private final TreeMap<Long, Long> tokens = new TreeMap<>();

  private final TreeMap<Long, Long> sessions = new TreeMap<>();

  /** The highest token of the lost histories, by the first request that came after the loss. */
  private final TreeMap<Long, Long> lostTokens = new TreeMap<>();

  private long requests;
  private long granted;

  public Command grant() {
    return new Command.Grant("job", Long.toString(++requests), false);
  }

  public Command openSession() {
    return new Command.OpenSession(SESSION_MILLIS + ++requests);
  }

  /** The current history is lost. Later requests must get tokens above all of its own. */
  public void lost() {
    lostTokens.put(requests + 1, tokens.isEmpty() ? 0 : tokens.lastKey());
  }

  /**
   * A new cluster follows. It refuses the old sessions by its identity, and may reuse their ids.
   */
  public void replaced() {
    lost();
    sessions.clear();
  }

  /** How many tokens were granted. */
  public long granted() {
    return granted;
  }

  /** The first replica of a history has applied this entry. */
  public void applied(Entry entry, Outcome outcome) {
    if (outcome instanceof Outcome.Granted(var token, _, _)
        && commandOf(entry) instanceof Command.Grant grant) {
      long request = Long.parseLong(grant.holder());
      requireOnce(tokens, "token", token, request, entry);
      requireAboveLost(token, request, entry);
      granted++;
    } else if (outcome instanceof Outcome.SessionOpened(var id, var ttlMillis)) {
      requireOnce(sessions, "session", id, ttlMillis - SESSION_MILLIS, entry);
    }
  }

  private void requireAboveLost(long token, long request, Entry entry) {
    var loss = lostTokens.floorEntry(request);
    if (loss != null && token <= loss.getValue()) {
      throw new Violation(
          Oracle.TOKENS_NEVER_REPEAT,
          "entry %s grants token %d, but a lost history had granted %d before the request came"
              .formatted(entry.id(), token, loss.getValue()));
    }
  }

  private static void requireOnce(
      TreeMap<Long, Long> given, String what, long number, long request, Entry entry) {
    Long earlier = given.putIfAbsent(number, request);
    if (earlier != null && earlier != request) {
      throw new Violation(
          Oracle.TOKENS_NEVER_REPEAT,
          "entry %s gives %s %d to request %d, but a lost history gave it to request %d"
              .formatted(entry.id(), what, number, request, earlier));
    }
  }

  private static Command commandOf(Entry entry) {
    return RequestCodec.decode(entry.payload().duplicate()).command();
  }
}
