package dev.palisade.harness.internal.palisade;

import dev.palisade.checker.history.OpType;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RefusedException;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.client.UnknownOutcome;
import java.util.HashMap;
import java.util.Map;

/**
 * Locks as fences; a lock is acquired only if no other grant is active. After an unknown outcome, a
 * worker learns its token from a refusal. Otherwise the lock would stay held for good.
 */
final class FencedLockClient implements Client {
  private final PalisadeClient client;
  private final String holder;
  private final Map<String, FenceToken> held = new HashMap<>();

  FencedLockClient(PalisadeClient client, int worker) {
    this.client = client;
    holder = "worker-" + worker;
  }

  @Override
  public Completion invoke(Operation operation) throws UnknownOutcome {
    String fence = "lock/" + operation.key();
    return switch (operation.f()) {
      case "acquire" -> acquire(fence);
      case "release" -> release(fence);
      default -> throw new IllegalArgumentException("unknown lock operation " + operation.f());
    };
  }

  private Completion acquire(String fence) {
    try {
      FenceToken token = client.fences().grantIfFree(fence, holder);
      held.put(fence, token);
      return new Completion(OpType.OK, token.token(), noted(token));
    } catch (FencedException isHeld) {
      Long token = isHeld.reason() == FencedException.Reason.HELD ? isHeld.currentToken() : null;
      if (token != null && isHeld.holder().equals(holder)) {
        held.put(fence, new FenceToken(fence, token));
      }
      return new Completion(
          OpType.FAIL, token, Map.of("error", String.valueOf(isHeld.getMessage())));
    } catch (RefusedException refused) {
      return Completion.fail(null, String.valueOf(refused.getMessage()));
    }
  }

  private Completion release(String fence) throws UnknownOutcome {
    FenceToken token = held.remove(fence);
    if (token == null) {
      return Completion.fail(null, "not held");
    }
    try {
      client.fences().release(token);
      return new Completion(OpType.OK, token.token(), noted(token));
    } catch (RefusedException refused) {
      held.put(fence, token);
      Map<String, Object> noted = noted(token);
      noted.put("error", String.valueOf(refused.getMessage()));
      return new Completion(OpType.FAIL, token.token(), noted);
    } catch (PalisadeException unknown) {
      throw new UnknownOutcome(String.valueOf(unknown.getMessage()), noted(token), unknown);
    }
  }

  private static Map<String, Object> noted(FenceToken token) {
    Map<String, Object> noted = new HashMap<>();
    noted.put("fence", token.fence());
    noted.put("token", token.token());
    return noted;
  }

  @Override
  public void close() {
    client.close();
  }
}
