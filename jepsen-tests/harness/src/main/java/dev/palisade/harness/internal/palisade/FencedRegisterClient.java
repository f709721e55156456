package dev.palisade.harness.internal.palisade;

import dev.palisade.checker.history.OpType;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RefusedException;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.client.UnknownOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Registers as keys, each protected by a fence with the same name. A grant takes the fence from its
 * holder, or waits for a lock: see {@link Grants}.
 */
final class FencedRegisterClient implements Client {
  /** How this client gets a token. Not thread-safe. */
  interface Grants {
    /**
     * Gets a token, which replaces the one that this client had.
     *
     * @throws RefusedException if another client keeps the fence
     */
    FenceToken grant(String fence, String holder);

    /** Whether this client is sure that it holds the fence now; false if it cannot know. */
    default boolean isSure(String fence) {
      return false;
    }
  }

  private final PalisadeClient client;
  private final Grants grants;
  private final int worker;

  /** The last token granted to this client, by fence; other clients may have newer ones. */
  private final Map<String, FenceToken> held = new HashMap<>();

  FencedRegisterClient(PalisadeClient client, int worker) {
    this(client, client.fences()::grant, worker);
  }

  FencedRegisterClient(PalisadeClient client, Grants grants, int worker) {
    this.client = client;
    this.grants = grants;
    this.worker = worker;
  }

  @Override
  public Completion invoke(Operation operation) throws UnknownOutcome {
    String key = String.valueOf(operation.key());
    return switch (operation.f()) {
      case "grant" -> grant(key);
      case "write" -> write(key, operation.value());
      case "read" -> read(key);
      default ->
          throw new IllegalArgumentException("unknown fenced-register operation " + operation.f());
    };
  }

  private Completion grant(String fence) {
    try {
      FenceToken token = grants.grant(fence, "worker-" + worker);
      held.put(fence, token);
      return new Completion(OpType.OK, token.token(), noted(token));
    } catch (RefusedException refused) {
      return Completion.fail(null, String.valueOf(refused.getMessage()));
    }
  }

  private Completion write(String key, @Nullable Object value) throws UnknownOutcome {
    FenceToken token = held.get(key);
    if (token == null) {
      return Completion.fail(value, "no token yet");
    }
    boolean isSure = grants.isSure(key);
    try {
      Map<String, Object> noted = noted(token, isSure);
      noted.put(
          "writtenAt",
          client.put(key, String.valueOf(value), WriteOptions.fencedBy(token)).revision());
      return new Completion(OpType.OK, value, noted);
    } catch (RefusedException refused) {
      Map<String, Object> noted = noted(token, isSure);
      noted.put("error", String.valueOf(refused.getMessage()));
      if (refused instanceof FencedException fenced) {
        noted.put("fenced", fenced.reason().name().toLowerCase(Locale.ROOT));
      }
      return new Completion(OpType.FAIL, value, noted);
    } catch (PalisadeException unknown) {
      throw new UnknownOutcome(String.valueOf(unknown.getMessage()), noted(token, isSure), unknown);
    }
  }

  private static Map<String, Object> noted(FenceToken token, boolean isSure) {
    Map<String, Object> noted = noted(token);
    if (isSure) {
      noted.put("sure", true);
    }
    return noted;
  }

  private static Map<String, Object> noted(FenceToken token) {
    Map<String, Object> noted = new HashMap<>();
    noted.put("fence", token.fence());
    noted.put("token", token.token());
    return noted;
  }

  private Completion read(String key) {
    try {
      List<@Nullable Object> answer = new ArrayList<>();
      answer.add(client.get(key).text().map(Long::valueOf).orElse(null));
      answer.add(null);
      answer.add(null);
      return Completion.ok(answer);
    } catch (PalisadeException unread) {
      return Completion.fail(null, String.valueOf(unread.getMessage()));
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
