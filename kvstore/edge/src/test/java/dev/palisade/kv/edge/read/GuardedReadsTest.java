package dev.palisade.kv.edge.read;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.watch.TestWatcher;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.DeclareExternalRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.FenceHistoryRequest;
import dev.palisade.proto.kv.FencedDetail.Reason;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PastRefusal;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A holder that was replaced cannot act on what it reads: reads and watches carry tokens, too. */
class GuardedReadsTest {
  private OneNode node;
  private TestClient client;

  @BeforeEach
  void lead() throws Exception {
    node = OneNode.leading();
    client = new TestClient(node);
  }

  private Result ask(Operation.Builder operation) throws Exception {
    client.results.clear();
    client.send(operation.setId(1).setTimeoutMillis(60_000));
    node.settle();
    assertThat(client.results).hasSize(1);
    return client.results.getFirst();
  }

  private Guard grant(String fence, String holder) throws Exception {
    GrantRequest grant = GrantRequest.newBuilder().setFence(fence).setHolder(holder).build();
    long token = ask(Operation.newBuilder().setGrant(grant)).getGrant().getToken();
    return Guard.newBuilder().setFence(fence).setToken(token).build();
  }

  private static Operation.Builder get(Guard... guards) {
    GetRequest.Builder get = GetRequest.newBuilder().setKey(copyFromUtf8("a"));
    for (Guard guard : guards) {
      get.addGuards(guard);
    }
    return Operation.newBuilder().setGet(get);
  }

  @Test
  void aReadIsRefusedWithEvidenceOnceOneOfItsTokensIsStale() throws Exception {
    Guard chief = grant("chief", "A");
    Guard job = grant("job", "A");
    ask(put(1, "a", "1"));
    assertThat(ask(get(chief, job)).getGet().getKv().getValue().toStringUtf8()).isEqualTo("1");

    grant("job", "B");
    Operation.Builder stale = get(chief, job);
    stale.getGetBuilder().setConsistency(Consistency.STALE);
    RangeRequest range =
        RangeRequest.newBuilder()
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .addGuards(job)
            .build();

    for (Operation.Builder read :
        new Operation.Builder[] {get(chief, job), stale, Operation.newBuilder().setRange(range)}) {
      Error refusal = ask(read).getError();
      assertThat(refusal.getFenced().getReason()).isEqualTo(Reason.STALE);
      assertThat(refusal.getFenced().getPresentedToken()).isEqualTo(job.getToken());
      assertThat(refusal.getFenced().getState().getHolder()).isEqualTo("B");
    }
    assertThat(ask(get(chief)).hasGet()).isTrue();
  }

  @Test
  void aGetThatWaitsForTheDiskHoldsUpNoWriteAndSeesTheStateOfItsToken() throws Exception {
    Guard job = grant("job", "A");
    ask(put(1, "a", "1"));
    Result onTheApplier = ask(get(job));
    List<Runnable> held = new ArrayList<>();
    node.holdGetsIn(held);
    TestClient reader = new TestClient(node);
    reader.send(get(job).setId(1).setTimeoutMillis(60_000));
    node.settle();

    grant("job", "B");
    assertThat(ask(put(1, "a", "2")).hasPut()).isTrue();
    assertThat(reader.results).isEmpty();
    held.forEach(Runnable::run);
    node.settle();

    assertThat(reader.results)
        .singleElement()
        .extracting(Result::getGet)
        .isEqualTo(onTheApplier.getGet());
  }

  @Test
  void aWatchEndsWithTheFirstOfItsTokens() throws Exception {
    Guard chief = grant("chief", "A");
    Guard job = grant("job", "A");
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).addUntilFenced(chief).addUntilFenced(job));
    node.settle();

    grant("job", "B");
    ask(put(1, "a", "1"));
    node.pass(300);

    assertThat(watcher.of(1)).containsExactly("started 4", "ended FENCED");
  }

  @Test
  void aWatchEndsWithATokenOfAnotherSystemThatIsAboveEveryRevision() throws Exception {
    ask(
        Operation.newBuilder()
            .setDeclareExternal(
                DeclareExternalRequest.newBuilder().setFence("zookeeper").setMark(7_000_000)));
    Guard held = Guard.newBuilder().setFence("zookeeper").setToken(7_000_001).build();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).addUntilFenced(held));
    node.settle();
    assertThat(watcher.of(1)).containsExactly("started 3");

    PutRequest next =
        PutRequest.newBuilder()
            .setKey(copyFromUtf8("a"))
            .addGuards(held.toBuilder().setToken(7_000_002))
            .build();
    ask(Operation.newBuilder().setPut(next));
    node.pass(300);

    assertThat(watcher.of(1)).containsExactly("started 3", "ended FENCED");
  }

  @Test
  void refusedReadsAndWatchesAreInTheHistoryOfTheFenceAlthoughTheyAreNotInTheLog()
      throws Exception {
    Guard old = grant("job", "A");
    long current = grant("job", "B").getToken();
    ask(get(Guard.newBuilder().setFence("job").setToken(99).build()));
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, 0).addUntilFenced(old));
    node.pass(1_100);

    var history =
        ask(Operation.newBuilder()
                .setFenceHistory(FenceHistoryRequest.newBuilder().setFence("job")))
            .getFenceHistory();

    assertThat(history.getTokensList())
        .extracting(each -> each.getHolder() + " " + each.getLive())
        .containsExactly("A false", "B true");
    assertThat(history.getRefusalsList())
        .extracting(PastRefusal::getToken, PastRefusal::getReason, PastRefusal::getHolder)
        .containsExactly(
            tuple(99L, Reason.NEVER_MINTED, ""), tuple(old.getToken(), Reason.STALE, "A"));
    assertThat(history.getRefusalsList()).allMatch(each -> each.getCurrentToken() == current);
  }

  @Test
  void aReadAsOfATokenShowsWhatItsHolderLeft() throws Exception {
    Guard first = grant("job", "A");
    ask(put(1, "a", "left by A"));
    grant("job", "B");
    ask(put(1, "a", "changed by B"));

    Operation.Builder then = get();
    then.getGetBuilder().setAsOfToken(first);

    assertThat(ask(then).getGet().getKv().getValue().toStringUtf8()).isEqualTo("left by A");
    then.getGetBuilder().setAtRevision(2);
    assertThat(ask(then).getError().getMessage()).contains("cannot be combined");
  }
}
