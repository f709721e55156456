package dev.palisade.compatibility.upgrade;

import dev.palisade.client.CompactedException;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.PutResult;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WriteOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends mutations of keys and fences to an empty cluster. After the first token, each must take
 * exactly one revision.
 */
final class EarlyClientProgram {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final int ROUNDS = 12;

  private final PalisadeClient client;
  private long revision;

  private EarlyClientProgram(PalisadeClient client) {
    this.client = client;
    revision = client.fences().grant("first", "leaves a gap in the revisions").token();
  }

  /** Takes the endpoint of a node, and that of the proxy through which it reaches the node. */
  public static void main(String[] arguments) {
    try (PalisadeClient client = connect(arguments).build()) {
      EarlyClientProgram program = new EarlyClientProgram(client);
      for (int round = 0; round < ROUNDS; round++) {
        program.useKeys();
        program.useFences(round);
      }
      expect(1 + 2 * ROUNDS, client.fences().list().fences().size());
      expect(program.revision, client.compact(program.revision));
      expectRefusal(
          CompactedException.class,
          () -> client.get("key", ReadOptions.linearizable().atRevision(2)));
    }
  }

  static PalisadeClientBuilder connect(String[] arguments) {
    return PalisadeClient.builder()
        .endpoints(arguments[0])
        .httpProxy(arguments[1])
        .timeout(PATIENCE);
  }

  private void useKeys() {
    WriteOptions previous = WriteOptions.none().returningPrevious();
    isNext(client.put("key", "first").revision());
    PutResult second = client.put("key", "second", previous);
    isNext(second.revision());
    expect(Optional.of("first"), second.previous().map(version -> version.value().asText()));
    isNext(client.txn().ifValueEquals("key", "second").thenPut("key", "third").commit().revision());
    expect(1, client.range(KeyRange.prefix("k")).kvs().size());

    KeyValue deleted = client.delete(KeyRange.key("key"), previous).previous().getFirst();
    expect("third", deleted.value().asText());
    expect(3L, deleted.version());
    isNext(client.get("key").revision());
  }

  private void useFences(int round) {
    String fence = "fence-" + round;
    FenceToken stale = client.fences().grant(fence, "first");
    isNext(stale.token());
    FenceToken live = client.fences().grant(fence, "second");
    isNext(live.token());
    isNext(client.fences().protect("guarded/", fence));
    expectRefusal(UnguardedException.class, () -> client.put("guarded/a", "no"));
    expectRefusal(
        FencedException.class, () -> client.put("guarded/a", "no", WriteOptions.fencedBy(stale)));
    isNext(client.put("guarded/a", "yes", WriteOptions.fencedBy(live)).revision());
    isNext(client.fences().unprotect("guarded/", live));
    isNext(client.fences().release(live));
    expect(false, client.fences().check(live).live());
    isNext(client.fences().declareExternal("external-" + round, 5));
  }

  private void isNext(long found) {
    expect(++revision, found);
  }

  static void expect(Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError("expected " + expected + ", but found " + found);
    }
  }

  static void expectRefusal(Class<? extends RuntimeException> refusal, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      if (refusal.isInstance(e)) {
        return;
      }
      throw e;
    }
    throw new AssertionError("expected " + refusal.getSimpleName() + ", but the call succeeded");
  }
}
