package dev.palisade.harness.internal.etcd;

import dev.palisade.checker.history.OpType;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.client.UnknownOutcome;
import dev.palisade.harness.internal.etcd.EtcdGateway.EtcdException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Registers that each have a second key as their guard. A put to the guard is a grant, and its
 * revision is the token, which every write compares. If the compare fails and the register is
 * protected, the client tries a plain put as well, which the store must refuse.
 *
 * <p>In Palisade, half of the guards are fences, and the others are the keys of locks.
 */
final class EtcdFencedRegister implements Client {
  static final String FENCES = "palisade/fences/";

  private final EtcdGateway etcd;
  private final Protection protection;

  /** The last token granted to this client, by register; other clients may have newer ones. */
  private final Map<String, Long> held = new HashMap<>();

  EtcdFencedRegister(EtcdGateway etcd, Protection protection) {
    this.etcd = etcd;
    this.protection = protection;
  }

  @Override
  public Completion invoke(Operation operation) throws UnknownOutcome, InterruptedException {
    String register = String.valueOf(operation.key());
    try {
      return switch (operation.f()) {
        case "grant" -> grant(register);
        case "write" -> write(register, operation.value());
        case "read" -> Completion.ok(Arrays.asList(read(register), null, null));
        default ->
            throw new IllegalArgumentException(
                "unknown fenced-register operation " + operation.f());
      };
    } catch (EtcdException e) {
      String message = String.valueOf(e.getMessage());
      Map<String, Object> noted = operation.f().equals("write") ? noted(register) : new HashMap<>();
      if (!e.isCertain() && !operation.f().equals("read")) {
        throw new UnknownOutcome(message, noted, e);
      }
      noted.put("error", message);
      return new Completion(OpType.FAIL, operation.value(), noted);
    }
  }

  private Completion grant(String register) throws EtcdException, InterruptedException {
    Map<String, ?> put =
        Map.of("key", EtcdGateway.base64(guard(register)), "value", EtcdGateway.base64("worker"));
    long token = EtcdGateway.revision(etcd.call("kv/put", put));
    held.put(register, token);
    return new Completion(OpType.OK, token, noted(register));
  }

  private Completion write(String register, @Nullable Object value)
      throws EtcdException, InterruptedException {
    Long token = held.get(register);
    if (token == null) {
      return Completion.fail(value, "no token yet");
    }
    boolean isProtected = protection.protect(key(register), guard(register));
    Map<String, ?> put =
        Map.of(
            "key", EtcdGateway.base64(key(register)),
            "value", EtcdGateway.base64(String.valueOf(value)));

    Map<String, Object> noted = noted(register);
    if (putIfLive(etcd, put, guard(register), token) || (isProtected && lands(put))) {
      return new Completion(OpType.OK, value, noted);
    }
    noted.put("fenced", "stale");
    return new Completion(OpType.FAIL, value, noted);
  }

  /** False if the guard's revision is no longer the token. */
  static boolean putIfLive(EtcdGateway etcd, Map<String, ?> put, String guard, long token)
      throws EtcdException, InterruptedException {
    Map<String, ?> compare =
        Map.of("key", EtcdGateway.base64(guard), "target", "MOD", "mod_revision", token);
    Map<?, ?> answer =
        etcd.call(
            "kv/txn",
            Map.of("compare", List.of(compare), "success", List.of(Map.of("request_put", put))));
    return Boolean.TRUE.equals(answer.get("succeeded"));
  }

  private boolean lands(Map<String, ?> plainPut) throws EtcdException, InterruptedException {
    try {
      etcd.call("kv/put", plainPut);
      return true;
    } catch (EtcdException e) {
      if (e.isCertain()) {
        return false;
      }
      throw e;
    }
  }

  private @Nullable Long read(String register) throws EtcdException, InterruptedException {
    Map<?, ?> answer = etcd.call("kv/range", Map.of("key", EtcdGateway.base64(key(register))));
    return answer.get("kvs") instanceof List<?> kvs && kvs.getFirst() instanceof Map<?, ?> kv
        ? Long.valueOf(EtcdGateway.text(kv, "value"))
        : null;
  }

  private Map<String, Object> noted(String register) {
    return new HashMap<>(Map.of("fence", register, "token", held.getOrDefault(register, 0L)));
  }

  /** No such key is the prefix of another one. */
  private static String key(String register) {
    return "fenced/" + register + "/value";
  }

  private static String guard(String register) {
    return (register.hashCode() % 2 == 0 ? FENCES : "owners/") + register;
  }

  @Override
  public void close() {
    etcd.close();
  }
}
