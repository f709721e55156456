package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.server.port.PasswordQueue.Check;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PasswordQueueTest {
  private static final long SECOND = 1_000_000_000;

  private final PasswordQueue queue = new PasswordQueue();

  private static Check check(String network, String name) {
    return new Check(network, name, () -> {}, () -> {});
  }

  private void failed(Check check, long nowNanos) {
    queue.failed(check.network(), check.name(), nowNanos);
  }

  @Test
  void aStrangerWhoFillsTheQueueNeitherKeepsOthersOutNorDelaysThem() {
    for (int i = 0; i < PasswordQueue.MOST_WAITING; i++) {
      assertThat(queue.add(check("stranger", "name-" + i), 0)).isNull();
    }
    Check honest = check("office", "ann");
    assertThat(queue.add(honest, 0)).extracting(Check::network).isEqualTo("stranger");
    assertThat(queue.add(check("stranger", "more"), 0))
        .extracting(Check::network)
        .isEqualTo("stranger");

    failed(Objects.requireNonNull(queue.next(0)), 0);
    assertThat(queue.next(0)).isSameAs(honest);
  }

  @Test
  void manyStrangersWhoseGuessesWereWrongMakeRoomForOthers() {
    for (int i = 0; i < PasswordQueue.MOST_WAITING; i++) {
      Check guess = check("stranger-" + i, "ann");
      failed(guess, 0);
      queue.add(guess, 0);
    }
    Check honest = check("office", "ann");
    assertThat(queue.add(honest, 0)).isNotNull().isNotSameAs(honest);
    assertThat(queue.next(0)).isSameAs(honest);
  }

  @Test
  void wrongPasswordsDelayTheirOwnNameWithinANetworkUntilTheyAreForgotten() {
    Check guess = check("office", "ann");
    failed(guess, 0);
    queue.add(guess, SECOND);
    Check other = check("office", "bob");
    queue.add(other, SECOND);
    assertThat(queue.next(SECOND)).isSameAs(other);

    queue.add(other, 61 * SECOND);
    assertThat(queue.next(61 * SECOND)).isSameAs(guess);
  }

  @Test
  void ofALongNameOnlyTheBeginningIsRemembered() {
    String tooLong = "x".repeat(128);
    failed(check("office", tooLong + "1"), 0);
    queue.add(check("office", tooLong + "2"), 0);
    Check other = check("office", "bob");
    queue.add(other, 0);
    assertThat(queue.next(0)).isSameAs(other);
  }

  @Test
  void onlyTheLatestFailuresAreRemembered() {
    Check first = check("first", "ann");
    failed(first, 0);
    for (int i = 0; i < 5_000; i++) {
      failed(check("later-" + i, "ann"), 0);
    }
    queue.add(first, 0);
    queue.add(check("office", "ann"), 0);
    assertThat(queue.next(0)).isSameAs(first);
  }

  @Test
  void everyNameCostsTheSameWhetherItExistsOrNot() {
    TreeMap<String, Principal> principals = new TreeMap<>();
    principals.put("ann", withPassword("ann", 100_000));
    principals.put("bob", withPassword("bob", 600_000));
    principals.put("eve", new Principal("eve", List.of(), List.of()));
    Policy policy = new Policy(true, new TreeMap<>(), principals);

    assertThat(List.of("ann", "bob", "eve", "nobody"))
        .map(name -> Passwords.fillerIterations(policy, name))
        .containsExactly(500_000, 0, 390_000, 390_000);
  }

  @Test
  void aCallerThatLeavesFreesItsPlace() {
    Check gone = check("office", "ann");
    queue.add(gone, 0);

    queue.remove(gone);
    queue.remove(gone);

    assertThat(queue.use().length()).isZero();
    assertThat(queue.next(0)).isNull();
  }

  private static Principal withPassword(String name, int iterations) {
    Credential password = new Credential.Password(1, iterations, new byte[16], new byte[64]);
    return new Principal(name, List.of(), List.of(password));
  }
}
