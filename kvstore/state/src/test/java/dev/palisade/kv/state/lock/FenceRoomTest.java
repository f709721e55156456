package dev.palisade.kv.state.lock;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.guard;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.SmallBounds;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fences that nobody needs make room for new ones, and their tokens stay refused. */
class FenceRoomTest {
  private final TestMachine store = withRoomFor(4).draining();

  private static TestMachine withRoomFor(int fences) {
    return new TestMachine(SmallBounds.of(10, 1 << 20, 1 << 20, fences));
  }

  private Guard used(String fence) {
    Guard token = guard(fence, store.grant(fence, "somebody"));
    store.run(new Command.Release(token));
    return token;
  }

  private List<String> fences() {
    return ((Query.Answer.FencesListed)
            store.machine.read(new Query.ListFences("", new byte[0], Limits.FENCES_LISTED)))
        .fences().stream().map(Outcome.FenceState::fence).toList();
  }

  private Fenced.Reason refusalOf(Guard token) {
    return ((Fenced) store.run(put("k", "v", token))).reason();
  }

  @Test
  void theFenceThatHasBeenFreeTheLongestGoesAndNotTheOneWithTheOldestToken() {
    Guard first = guard("a", store.grant("a", "somebody"));
    used("c");
    used("b");
    used("d");
    store.run(new Command.Release(first));

    store.grant("e", "somebody");
    assertThat(fences()).containsExactly("a", "b", "d", "e");
    store.grant("f", "somebody");
    assertThat(fences()).containsExactly("a", "d", "e", "f");
  }

  @Test
  void theTokenOfAForgottenFenceStaysRefusedAndTheNextOneIsHigher() {
    Guard old = used("a");
    List.of("b", "c", "d", "e").forEach(this::used);
    assertThat(refusalOf(old)).isEqualTo(Fenced.Reason.NO_SUCH_FENCE);

    assertThat(store.grant("a", "the next one")).isGreaterThan(old.token());
    assertThat(refusalOf(old)).isEqualTo(Fenced.Reason.STALE);
  }

  @Test
  void whatIsHeldOrExternalOrProtectsAPrefixStaysAndTheRefusalChangesNothing() {
    Guard held = guard("held", store.grant("held", "somebody"));
    store.run(new Command.DeclareExternal("external", 7));
    used("protecting");
    store.run(new Command.Protect(bytes("p/"), "protecting"));
    store.run(new Command.Grant("child", "somebody", false, held));

    assertThat(store.run(new Command.Grant("new", "", false))).isInstanceOf(Outcome.NoRoom.class);
    assertThat(fences()).containsExactly("child", "external", "held", "protecting");
    assertThat(store.machine.usage().of(Usage.Limit.FENCES).used()).isEqualTo(4);

    store.run(new Command.Unprotect(bytes("p/"), List.of()));
    store.grant("new", "somebody");
    store.grant("held", "another one"); // That ends the token of the child.
    store.grant("newer", "somebody");
    assertThat(fences()).containsExactly("external", "held", "new", "newer");
  }

  @Test
  void aGrantThatIsRefusedForAnotherReasonForgetsNothing() {
    Guard ended = used("a");
    List.of("b", "c", "d").forEach(this::used);

    assertThat(store.run(new Command.Grant("e", "", false, ended))).isInstanceOf(Fenced.class);
    assertThat(fences()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void anExternalFenceWithTheNameOfADeletedParentDoesNotReviveItsChild() {
    Guard parent = guard("parent", store.grant("parent", "somebody"));
    Outcome granted = store.run(new Command.Grant("child", "somebody", false, parent));
    store.run(new Command.DeleteFence("parent", true));
    store.run(new Command.DeclareExternal("parent", 0));

    assertThat(refusalOf(guard("child", ((Outcome.Granted) granted).token())))
        .isEqualTo(Fenced.Reason.PARENT_ENDED);
  }

  @Test
  void deletingAFenceThatIsHeldOrExternalTakesForceAndALockIsNeverDeleted() {
    Guard held = guard("held", store.grant("held", "somebody"));
    store.run(new Command.DeclareExternal("external", 7));
    long lease = ((Outcome.LeaseGranted) store.run(new Command.GrantLease(1_000))).lease();
    store.run(new Command.Acquire("lock", lease, "somebody", LockShare.EXCLUSIVE, false));

    for (String fence : fences()) {
      assertThat(store.run(new Command.DeleteFence(fence, false)))
          .isInstanceOf(Outcome.Refused.class);
      store.run(new Command.DeleteFence(fence, true));
    }

    assertThat(fences()).containsExactly("lock");
    assertThat(refusalOf(held)).isEqualTo(Fenced.Reason.NO_SUCH_FENCE);
  }

  @Test
  void belowTheLevelThatDrainsTheLimitRefusesAsItDidInRelease010() {
    TestMachine older = withRoomFor(1);
    older.run(new Command.Release(guard("a", older.grant("a", ""))));

    assertThat(older.run(new Command.Grant("b", "", false)))
        .isEqualTo(new Outcome.Invalid("limit of 1 fences reached; reuse an existing fence"));
  }

  @Test
  void aRestoredStateForgetsFencesBeforeItsNewClusterHasRaisedTheLevel() {
    List.of("a", "b", "c", "d").forEach(this::used);
    store.machine.forgetMembership();
    store.reopen();
    long index = store.machine.appliedIndex() + 1;
    store.machine.apply(List.of(TestMachine.membership(index, 0, FeatureLevel.OLDEST)));

    assertThat(store.run(new Command.Grant("e", "", false))).isInstanceOf(Outcome.Granted.class);
    store.draining();
    assertThat(store.store.get(Layout.INHERITED_LEVEL_KEY)).isNull();
  }

  /** What a machine remembers of its last search must not change what it forgets. */
  @Test
  @Tag("long")
  void aMachineThatRestartsBeforeEveryCommandForgetsTheSameFences() {
    TestMachine running = withRoomFor(60).draining();
    TestMachine restarting = withRoomFor(60).draining();
    Random random = new Random(1);
    Guard[] tokens = IntStream.range(0, 75).mapToObj(i -> guard("f" + i, 1)).toArray(Guard[]::new);
    int refused = 0;
    for (int i = 0; i < 1_200; i++) {
      int at = random.nextInt(tokens.length);
      Guard parent = random.nextInt(8) == 0 ? tokens[random.nextInt(2)] : null;
      Command command =
          random.nextInt(6) == 0
              ? new Command.Release(tokens[at])
              : new Command.Grant(tokens[at].fence(), "", false, parent);
      restarting.reopen();
      Outcome outcome = running.run(command);
      assertThat(restarting.run(command)).isEqualTo(outcome);
      assertThat(restarting.machine.stateHash()).isEqualTo(running.machine.stateHash());
      if (outcome instanceof Outcome.Granted granted) {
        tokens[at] = guard(tokens[at].fence(), granted.token());
      }
      refused += outcome instanceof Outcome.NoRoom ? 1 : 0;
    }
    assertThat(refused).as("grants while all fences were held").isPositive();
  }
}
