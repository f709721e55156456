package dev.palisade.sim.life;

import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The jobs of well-behaved users. They never use a name for two things. Not thread-safe. */
final class Work {
  /** The prefix of all keys that users write. */
  static final String KEYS = "key/";

  private static final int LARGEST_BURST = 16;

  private final Life life;
  private final Rng rng;

  /** Tokens of locks that were released, long ago or just now. */
  private final List<Guard> released = new ArrayList<>();

  Work(Life life) {
    this.life = life;
    rng = life.rng();
  }

  /** Begins a job of any kind. */
  void begin(Job job) {
    switch (rng.below(10)) {
      case 0, 1, 2 -> burst(job);
      case 3, 4, 5, 6 -> lockNewName(job);
      case 7 -> lockOldName(job);
      default -> makeMistake(job);
    }
  }

  /** Puts keys at once, and takes them back at once. */
  void burst(Job job) {
    List<String> keys =
        Stream.generate(() -> life.newName(KEYS)).limit(1 + rng.below(LARGEST_BURST)).toList();
    int valueBytes = rng.pick(List.of(8, 8, 400));
    job.callAll(
        keys.stream().map(key -> Requests.put(key, valueBytes)).toList(),
        () -> job.callAll(keys.stream().map(Requests::take).toList(), job::end));
  }

  /** Takes a new lock, and under it some new fences, which end with the lock. */
  private void lockNewName(Job job) {
    withLock(
        job,
        life.newName("lock/"),
        held -> {
          List<Operation> calls = new ArrayList<>();
          for (int i = rng.below(4); i > 0; i--) {
            calls.add(Requests.grant(life.newName("fence/"), held.token()));
          }
          calls.add(Requests.put(life.newName(KEYS), held.token(), held.lease()));
          job.callEach(
              calls, () -> job.after(rng.around(30 * Life.MILLI), () -> unlock(job, held)));
        });
  }

  /** Whether or not its fence was forgotten meanwhile, a lock gets a higher token. */
  private void lockOldName(Job job) {
    if (released.isEmpty()) {
      lockNewName(job);
      return;
    }
    Guard old = rng.pick(released);
    withLock(
        job,
        old.getFence(),
        held -> {
          if (held.token().getToken() <= old.getToken()) {
            throw new Violation(
                Oracle.FENCE_TOKENS,
                "lock %s has token %d after %d"
                    .formatted(old.getFence(), held.token().getToken(), old.getToken()));
          }
          unlock(job, held);
        });
  }

  private record Held(Guard token, long lease) {}

  private void withLock(Job job, String lock, Consumer<Held> then) {
    job.call(
        Requests.grantLease(),
        granted -> {
          long lease = granted.getGrantLease().getLease();
          job.keep(lease);
          job.call(
              Requests.acquire(lock, lease, life.newName("holder/")),
              place ->
                  await(
                      job,
                      Requests.token(lock, place.getAcquire().getToken()),
                      place.getAcquire().getTicket(),
                      token -> then.accept(new Held(token, lease))));
        });
  }

  /** The token is 0 while another client has the lock. */
  private void await(Job job, Guard token, long ticket, Consumer<Guard> then) {
    if (token.getToken() != 0) {
      then.accept(token);
      return;
    }
    String lock = token.getFence();
    Operation request = Requests.await(lock, ticket);
    job.call(
        request,
        news -> {
          AwaitResponse place = news.getAwait();
          if (place.getToken() == 0 && place.getPosition() == 0) {
            job.lost(request, "its place in the queue has ended");
          } else {
            await(job, Requests.token(lock, place.getToken()), ticket, then);
          }
        });
  }

  /** Ends the lease, and sometimes releases the lock first. */
  private void unlock(Job job, Held held) {
    Operation revoke = Requests.revoke(held.lease());
    job.callEach(
        rng.chance(0.5) ? List.of(revoke) : List.of(Requests.release(held.token()), revoke),
        () -> {
          released.add(held.token());
          job.end();
        });
  }

  /** Asks for something that is refused, but only after the store has begun to work on it. */
  private void makeMistake(Job job) {
    String name = life.newName(KEYS);
    switch (rng.below(released.isEmpty() ? 2 : 4)) {
      case 0 ->
          job.endWithMistake(
              Requests.halfValidTxn(name, life.newName(KEYS)), ErrorCode.LEASE_ENDED);
      case 1 ->
          job.endWithMistake(
              Requests.acquire(name, Requests.NO_SUCH_LEASE, name), ErrorCode.LEASE_ENDED);
      case 2 -> job.endWithMistake(Requests.put(name, rng.pick(released), 0), ErrorCode.FENCED);
      default -> job.endWithMistake(Requests.grant(name, rng.pick(released)), ErrorCode.FENCED);
    }
  }
}
