package dev.palisade.kv.edge.write;

import static dev.palisade.proto.kv.ErrorCode.UNGUARDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.proto.kv.PastRefusal;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The two ways to write below a protected prefix without a guard. */
class FencedByComparesTest {
  private final OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
  private TextClient client = new TextClient(node);

  FencedByComparesTest() throws IOException {}

  @Test
  void aCompareOfALiveTokenCountsAsAGuardOnlyWhereItSucceeds() throws IOException {
    String token = tokenIs("f", grant());
    client.run("protect {prefix: 'p/' fence: 'f'}");
    String put = "{put {key: 'p/a'}}";

    assertThat(
            txn(token + " success {txn {compares {key: 'x'} failure " + put + "}}")
                .getTxn()
                .getSucceeded())
        .isTrue();
    assertThat(txn(token + " compares {key: 'x'} failure " + put).getError().getCode())
        .isEqualTo(UNGUARDED);
    assertThat(txn("success {txn {" + token + "}} success " + put).getError().getCode())
        .isEqualTo(UNGUARDED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "success {put {key: 'a'}}",
        "read: LINEARIZABLE",
        "read: STALE failure {range {key: 'a' range_end: 'b'}}"
      })
  void aStaleTokenFailsItsCompareAndIsNotedInTheHistory(String rest) throws IOException {
    long stale = grant();
    long live = grant();

    assertThat(txn(tokenIs("f", live) + rest).getTxn().getSucceeded()).isTrue();
    Result late = txn(tokenIs("f", stale) + rest);
    node.pass(1_100);

    assertThat(late.hasTxn()).isTrue();
    assertThat(late.getTxn().getSucceeded()).isFalse();
    assertThat(client.run("fence_history {fence: 'f'}").getFenceHistory().getRefusalsList())
        .extracting(PastRefusal::getToken)
        .containsExactly(stale);
  }

  @Test
  void aComparedTokenRaisesTheMarkOfAnExternalFence() throws IOException {
    client.run("declare_external {fence: 'x' mark: 3}");

    assertThat(txn(tokenIs("x", 9) + "success {put {key: 'a'}}").getTxn().getSucceeded()).isTrue();
    assertThat(txn(tokenIs("x", 8) + "success {put {key: 'a'}}").getTxn().getSucceeded()).isFalse();
  }

  @Test
  void onlyTheFirstKeyInTheQueueOfALockShowsItsHolder() throws IOException {
    client.run("protect {prefix: 'p/' lock_key: 'p/lock'}");
    String holder = createdAt("p/lock/9");
    String waiter = createdAt("p/lock/1");

    assertThat(client.ask("put {key: 'p/a'}").getError().getUnguarded().getLockKey().toStringUtf8())
        .isEqualTo("p/lock");
    assertThat(write(waiter).getError().getCode()).isEqualTo(UNGUARDED);
    assertThat(write(holder).getTxn().getSucceeded()).isTrue();

    client.run("delete {key: 'p/lock/9'}");
    assertThat(write(waiter).getTxn().getSucceeded()).isTrue();
    assertThat(write(holder).getTxn().getResultsList()).isEmpty();
    assertThat(client.ask("delete {key: 'p/lock/' range_end: 'p/m'}").getError().getCode())
        .isEqualTo(UNGUARDED);
    assertThat(client.run("delete {key: 'p/lock/' range_end: 'p/lock0'}").getDelete().getDeleted())
        .isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          lock   | me | value: 'me'                                       | true
          lock   | me | target: MOD_REVISION number: 3                    | true
          lock   | "" | value: ''                                         | false
          lock   | me | target: VERSION number: 1                         | false
          lock   | me | target: LEASE number: 0                           | false
          lock   | me | target: CREATE_REVISION operator: GREATER         | false
          lock   | me | target: CREATE_REVISION number: 3 range_end: 'm'  | false
          lock/1 | me | value: 'me'                                       | false
          locked | me | target: CREATE_REVISION number: 3                 | false
          """)
  void aCompareThatAnotherHolderCouldMeetShowsNothing(
      String key, String value, String compare, boolean isAccepted) throws IOException {
    client.run("protect {prefix: 'p/' lock_key: 'lock'}");
    client.run("put {key: '%s' value: '%s'}", key, value);

    Result result = write("compares {key: '" + key + "' " + compare + "}");

    assertThat(result.getTxn().getSucceeded()).isEqualTo(isAccepted);
    assertThat(result.getError().hasUnguarded()).isEqualTo(!isAccepted);
  }

  @Test
  void aPrefixThatRequiresARevisionRefusesAWriteOfAnEarlierTurn() throws IOException {
    client.run("protect {prefix: 'p/' lock_key: 'lock'}");
    long first = client.run("put {key: 'lock' value: 'me'}").getPut().getRevision();
    client.run("delete {key: 'lock'}");
    long second = client.run("put {key: 'lock' value: 'me'}").getPut().getRevision();
    String byValue = "compares {key: 'lock' value: 'me'}";
    String byRevision = "compares {key: 'lock' target: CREATE_REVISION number: ";
    assertThat(write(byValue).getTxn().getSucceeded()).isTrue();

    client.run("protect {prefix: 'p/' revision_lock_key: 'lock'}");
    client.run("protect {prefix: 'p/' lock_key: 'lock'}");

    assertThat(write(byValue).getError().getCode()).isEqualTo(UNGUARDED);
    assertThat(write(byRevision + first + "}").getTxn().getSucceeded()).isFalse();
    assertThat(write(byValue + byRevision + second + "}").getTxn().getSucceeded()).isTrue();
    assertThat(client.run("list_fences {}").getListFences().getProtections(0).getRequiresRevision())
        .isTrue();
    assertThat(
            client.ask("protect {prefix: 'p/' revision_lock_key: 'other'}").getError().getMessage())
        .contains("unprotect it first");
    assertThat(
            client
                .ask("protect {prefix: 'q/' lock_key: 'a' revision_lock_key: 'a'}")
                .getError()
                .getMessage())
        .contains("give one of them");
  }

  @Test
  void aPrefixOfALockIsListedAndCanBeUnprotected() throws IOException {
    client.run("protect {prefix: 'p/' lock_key: 'lock'}");

    assertThat(
            client
                .run("list_fences {}")
                .getListFences()
                .getProtections(0)
                .getLockKey()
                .toStringUtf8())
        .isEqualTo("lock");
    assertThat(client.ask("protect {prefix: 'p/' lock_key: 'other'}").getError().getMessage())
        .contains("unprotect it first");
    assertThat(client.ask("protect {prefix: 'q/' lock_key: 'q'}").getError().getMessage())
        .contains("give the lock another key");
    client.run("unprotect {prefix: 'p/'}");
    assertThat(client.ask("put {key: 'p/a'}").hasPut()).isTrue();
  }

  @Test
  void aRefusalNamesNoLockThatItsCallerMayNotSee() throws IOException {
    client.run("protect {prefix: 'p/' lock_key: 'payroll'}");
    client.addPrincipal("ann", "rules {verbs: 'admin'}");
    client.addPrincipal("bob", "rules {verbs: 'write' keys {from: 'p/' to: 'p0'}}");
    new TextClient(node, "ann").run("change_access {enforce: true}");

    Result refused = new TextClient(node, "bob").ask("put {key: 'p/a'}");

    assertThat(refused.getError().getCode()).isEqualTo(UNGUARDED);
    assertThat(refused).asString().doesNotContain("payroll");
  }

  private long grant() throws IOException {
    return client.run("grant {fence: 'f'}").getGrant().getToken();
  }

  private static String tokenIs(String fence, long token) {
    return "compares {key: '%s' target: TOKEN number: %d} ".formatted(fence, token);
  }

  /** Puts a key; returns the compare with which a mutex of etcd checks that it still has it. */
  private String createdAt(String key) throws IOException {
    long lease = client.run("grant_lease {ttl_millis: 60000}").getGrantLease().getLease();
    long revision = client.run("put {key: '%s' lease: %d}", key, lease).getPut().getRevision();
    return "compares {key: '%s' target: CREATE_REVISION number: %d}".formatted(key, revision);
  }

  private Result write(String compare) throws IOException {
    return txn(compare + " success {put {key: 'p/a'}}");
  }

  private Result txn(String fields) throws IOException {
    return client.ask("txn {whole: true %s}", fields);
  }
}
