package dev.palisade.kv.edge.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class AnswersInPiecesTest {
  private final OneNode node;
  private final List<Result> results = new ArrayList<>();
  private final List<String> pieces = new ArrayList<>();

  AnswersInPiecesTest() throws IOException {
    node = OneNode.leadingAt(FeatureLevel.newest());
  }

  @Test
  void aConnectionWaitsBeyondItsShareOfAnswersAndOthersDoNot() throws IOException {
    Connection greedy = connect();
    List<ClientCall> share = new ArrayList<>();
    while (share.size() < node.edge.longAnswers().share().limit() / 4) {
      share.add(begin(greedy));
    }

    ClientCall waiting = begin(greedy);
    assertThat(waiting.longAnswer()).isNull();
    assertThat(begin(connect()).longAnswer()).isNotNull();

    share.forEach(ClientCall::over);
    node.pass(2_000);
    assertThat(waiting.longAnswer()).isNotNull();
    assertThat(node.edge.longAnswers().share().used()).isEqualTo(2);
    assertThat(results).noneMatch(Result::hasError);
  }

  @Test
  void piecesTakeTurnsInHalfOfTheMemoryAndGiveItBack() throws IOException {
    List<ClientCall> calls = List.of(begin(connect()), begin(connect()), begin(connect()));
    for (int i = 0; i < calls.size(); i++) {
      readLargestPiece(calls.get(i), "first of " + i);
    }
    node.pass(20_000);
    assertThat(pieces).containsExactly("first of 0", "first of 1");

    readLargestPiece(calls.get(0), "second of 0");
    assertThat(pieces).endsWith("first of 1", "first of 2");

    calls.get(1).over();
    node.settle();
    assertThat(pieces).endsWith("second of 0");

    calls.forEach(ClientCall::over);
    assertThat(node.edge.figures().answerBytes().used()).isZero();
  }

  @Test
  void piecesAreLargeAndReadAheadOnlyWhileFewAnswersAreOpen() throws IOException {
    LongAnswer first = Objects.requireNonNull(begin(connect()).longAnswer());
    begin(connect());
    ClientCall third = begin(connect());
    assertThat(first.nextPieceBytes()).isEqualTo(256 << 10);
    assertThat(first.mayReadAhead(1)).isFalse();

    third.over();

    assertThat(first.nextPieceBytes()).isEqualTo(1 << 20);
    assertThat(first.mayReadAhead(1 << 20)).isTrue();
    assertThat(first.mayReadAhead((1 << 20) + 1)).isFalse();
  }

  private void readLargestPiece(ClientCall call, String name) throws IOException {
    Objects.requireNonNull(call.longAnswer())
        .step(_ -> name, _ -> 10 << 20, pieces::add, pieces::add);
    node.settle();
  }

  private ClientCall begin(Connection connection) throws IOException {
    Operation.Builder read = Operation.newBuilder();
    read.getTxnBuilder().setWhole(true).setRead(Consistency.STALE);
    ClientCall call = node.edge.call(connection, Proof.NOTHING, results::add);
    call.acceptPieces(node.edge.longAnswers(), Deferral.ALWAYS);
    call.runWaiting(read.build(), 0);
    node.settle();
    return call;
  }

  private Connection connect() {
    Connection connection =
        new Connection(node.monotonicNanos()) {
          @Override
          public void close(String why) {
            throw new AssertionError("a connection was closed: " + why);
          }
        };
    node.connections.opened(connection);
    return connection;
  }
}
