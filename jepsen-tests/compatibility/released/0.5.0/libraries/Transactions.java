import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.BranchResult;
import dev.palisade.client.Bytes;
import dev.palisade.client.DeleteResult;
import dev.palisade.client.FenceResult;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.GetResult;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.OperationResult;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PutResult;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnResult;
import dev.palisade.client.TxnStep;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WriteOptions;
import dev.palisade.compatibility.libraries.Node;
import java.util.List;

/** Says in transactions and ranges what etcd's clients can say. */
public class Transactions {
  public static void aNestedTransactionHasItsOwnResult(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      client.put("team/owner", "ada");

      Txn claim =
          client.txn().ifAbsent("team/owner").thenPut("team/owner", "eve").orElseGet("team/owner");
      BranchResult joined =
          client
              .txn()
              .ifEmpty(KeyRange.prefix("team/banned/"))
              .then(TxnStep.put("team/members/eve", ""), TxnStep.nested(claim))
              .commitSteps();
      boolean isOwner = joined.succeeded() && ((BranchResult) joined.results().get(1)).succeeded();

      assertThat(joined.succeeded()).isTrue();
      assertThat(isOwner).isFalse();
      TxnResult flat = client.txn().thenDelete("team/x").then(TxnStep.nested(claim)).commit();
      assertThat(flat.results()).map(Transactions::describe).containsExactly("deleted 0", "ada");
    }
  }

  public static void thirtyTwoLevelsAreTheMost(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      Txn txn = client.txn().thenPut("deep", "32");
      for (int levels = 1; levels < 32; levels++) {
        txn = client.txn().then(TxnStep.nested(txn));
      }
      Txn deepest = txn;
      assertThat(deepest.commit().results()).hasSize(1);
      assertThatThrownBy(() -> TxnStep.nested(deepest))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  public static void aRangeIsSortedFilteredAndCounted(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      long seen = client.put("tasks/b", "3").revision();
      client.put("tasks/c", "1");
      client.put("tasks/a", "2");

      RangeQuery tasks = RangeQuery.over(KeyRange.prefix("tasks/"));
      RangeResult oldest = client.range(tasks.sortedBy(RangeQuery.SortBy.CREATE_REVISION).limit(1));
      RangeResult changed = client.range(tasks.minModRevision(seen + 1));

      assertThat(values(oldest)).containsExactly("3");
      assertThat(values(changed)).containsExactly("2", "1");
      assertThat(values(client.range(tasks.sortedBy(RangeQuery.SortBy.VALUE).descending())))
          .containsExactly("3", "2", "1");
      assertThat(client.range(tasks.limit(1).withCount()).count()).isEqualTo(3);
      assertThat(client.rangePages(tasks.minCreateRevision(seen + 1).limit(1)))
          .containsExactlyElementsOf(changed.kvs());
      Txn past =
          client.txn().then(TxnStep.range(tasks, seen)).thenRange(tasks.maxModRevision(seen));
      assertThat(past.asRead().commit().results())
          .map(Transactions::describe)
          .containsExactly("[3]", "[3]");
      assertThatThrownBy(client.txn().thenPut("tasks/d", "").asStaleRead()::commit)
          .isInstanceOf(InvalidRequestException.class);
    }
  }

  public static void aPutKeepsTheValueOrTheLease(Node node) {
    try (PalisadeClient client = clientOf(node);
        Lease lease = client.leases().grant(Node.PATIENCE)) {
      KeyRange keys = KeyRange.prefix("kept/");
      WriteOptions previous = WriteOptions.none().returningPrevious();
      client.put("kept/a", "one");
      assertThat(client.txn().ifAttachedTo(keys, lease).commit().succeeded()).isFalse();

      client.put("kept/a", "", WriteOptions.none().keepingValue().attachedTo(lease));
      PutResult put = client.put("kept/a", "two", previous.keepingLease());
      TxnResult deleted =
          client.txn().ifAttachedTo(keys, lease).then(TxnStep.delete(keys, previous)).commit();

      assertThat(put.previous().map(KeyValue::value)).contains(Bytes.of("one"));
      assertThat(((DeleteResult) deleted.results().get(0)).previous())
          .map(KeyValue::value)
          .containsExactly(Bytes.of("two"));
      assertThatThrownBy(() -> client.put("kept/a", "", previous.keepingLease()))
          .isInstanceOf(InvalidRequestException.class);
    }
  }

  public static void anAbsentKeyDiffersFromAValueUnlessTheTransactionIsWhole(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      assertThat(differs(client).commit().succeeded()).isTrue();
      assertThat(differs(client).whole().commit().succeeded()).isFalse();
      assertThatThrownBy(client.txn().then(TxnStep.nested(differs(client)))::commit)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  public static void aComparedTokenChoosesTheBranch(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      FenceToken stale = client.fences().grant("compared", "a");
      FenceToken live = client.fences().grant("compared", "b");
      client.fences().protect("compared/", "compared");

      assertThat(client.txn().ifLive(live).thenPut("compared/k", "b").commit().succeeded())
          .isTrue();
      TxnResult late =
          client.txn().ifLive(stale).thenPut("compared/k", "a").orElseGet("compared/k").commit();
      assertThat(late.results()).map(Transactions::describe).containsExactly("b");
    }
  }

  public static void aJobIsWrittenAndReleasedOnce(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      Txn take = client.txn().ifFree("invoice").then(TxnStep.grantFence("invoice", "worker-1"));
      FenceToken token = ((FenceResult) take.commitSteps().results().get(0)).token().orElseThrow();

      TxnResult finished =
          client
              .txn()
              .ifLive(token)
              .thenPut("invoice/state", "sent")
              .then(TxnStep.releaseFence(token))
              .commit();

      assertThat(finished.succeeded()).isTrue();
      assertThat(token.cluster()).isEqualTo(client.cluster());
      Txn again = client.txn().thenPut("invoice/state", "twice").then(TxnStep.releaseFence(token));
      assertThatThrownBy(again::commit).isInstanceOf(FencedException.class);
      assertThat(client.get("invoice/state").text()).contains("sent");
      BranchResult checked = client.txn().then(TxnStep.checkFence("invoice")).commitSteps();
      assertThat(((FenceResult) checked.results().get(0)).token()).isEmpty();
    }
  }

  public static void aTokenOfAnotherClusterDoesNothing(Node node) {
    try (PalisadeClient client = clientOf(node);
        Lease lease = client.leases().grant(Node.PATIENCE)) {
      FenceToken own = client.fences().grant("foreign", "a");
      FenceToken foreign = new FenceToken("foreign", own.token(), own.cluster() + 1);

      assertThatThrownBy(client.txn().ifLive(own).ifLive(foreign)::commit)
          .isInstanceOf(FencedException.class);
      assertThatThrownBy(client.txn().then(TxnStep.releaseFence(foreign))::commit)
          .isInstanceOf(FencedException.class);
      assertThatThrownBy(() -> client.leases().revokeFenced(lease.id(), List.of(foreign)))
          .isInstanceOf(FencedException.class);
    }
  }

  public static void aStaleTokenRevokesNoLease(Node node) {
    try (PalisadeClient client = clientOf(node)) {
      long lease = client.leases().grantUnrenewed(Node.PATIENCE);
      FenceToken stale = client.fences().grant("revoker", "a");
      FenceToken live = client.fences().grant("revoker", "b");

      assertThatThrownBy(() -> client.leases().revokeFenced(lease, List.of(stale)))
          .isInstanceOf(FencedException.class);
      assertThat(client.leases().revokeFenced(lease, List.of(live))).isTrue();
    }
  }

  public static void theHolderOfALockKeyWritesBelowItsPrefix(Node node) {
    try (PalisadeClient client = clientOf(node);
        Lease lease = client.leases().grant(Node.PATIENCE)) {
      client.fences().protectByLock("stock/", "stock-lock");
      WriteOptions leased = WriteOptions.none().attachedTo(lease);
      String myKey = "stock-lock/1";
      long created = client.put(myKey, "", leased).revision();
      long waiting = client.put("stock-lock/2", "", leased).revision();

      TxnResult written =
          client.txn().ifCreateRevisionEquals(myKey, created).thenPut("stock/pens", "7").commit();

      assertThat(written.succeeded()).isTrue();
      Txn ofWaiter = client.txn().ifCreateRevisionEquals("stock-lock/2", waiting);
      assertThatThrownBy(ofWaiter.thenPut("stock/pens", "0")::commit)
          .isInstanceOf(UnguardedException.class);
    }
  }

  private static PalisadeClient clientOf(Node node) {
    PalisadeClient client = node.client();
    Node.eventually().until(() -> client.status(node.endpoint()).featureLevel() >= 5);
    return client;
  }

  private static Txn differs(PalisadeClient client) {
    return client.txn().ifValue(Bytes.of("never/written"), Txn.Operator.NOT_EQUAL, Bytes.of("x"));
  }

  private static String describe(OperationResult result) {
    return switch (result) {
      case PutResult put -> "put";
      case GetResult get -> get.text().orElse("absent");
      case DeleteResult delete -> "deleted " + delete.deleted();
      case RangeResult range -> values(range).toString();
    };
  }

  private static List<String> values(RangeResult range) {
    return range.kvs().stream().map(pair -> pair.value().asText()).toList();
  }
}
