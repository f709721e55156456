package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.Invariant;
import org.junit.jupiter.api.Test;

/** How much may be in flight, in total and for each connection. */
class AdmissionTest {
  @Test
  void roomIsTakenInOperationsAndInBytesAndGivenBackInBoth() {
    Admission admission = new Admission(2, 100, Connection::use);
    assertThat(admission.admit(new SilentConnection(), 60)).isTrue();
    Connection other = new SilentConnection();
    assertThat(admission.admit(other, 60)).as("120 bytes of 100").isFalse();
    assertThat(admission.admit(other, 40)).isTrue();
    assertThat(admission.admit(new SilentConnection(), 0)).as("three operations of two").isFalse();
    admission.release(other, 40);
    assertThat(admission.admit(other, 40)).isTrue();
    assertThat(admission.operations()).isEqualTo(2);
  }

  @Test
  void howeverManyOperationsAConnectionHasThereIsRoomForThoseOfAnother() {
    Admission admission = new Admission(100, 1_000, Connection::use);
    Connection greedy = new SilentConnection();
    int taken = 0;
    while (admission.admit(greedy, 1)) {
      taken++;
    }
    assertThat(taken).isEqualTo(50);
    Connection greedyToo = new SilentConnection();
    while (admission.admit(greedyToo, 1)) {
      taken++;
    }
    assertThat(taken).isEqualTo(75);
    assertThat(admission.admit(new SilentConnection(), 1)).isTrue();
    assertThat(admission.refusal(greedy)).contains("on this connection 50 operations");
  }

  @Test
  void aConnectionHasItsShareOfTheBytesOrOneLargeOperation() {
    Admission admission = new Admission(100, 1_000, Connection::use);
    Connection greedy = new SilentConnection();
    assertThat(admission.admit(greedy, 200)).isTrue();
    assertThat(admission.admit(greedy, 51)).as("251 of 250").isFalse();
    assertThat(admission.refusal(greedy)).contains("with 200 of 250 bytes");
    assertThat(admission.admit(greedy, 50)).isTrue();

    Connection modest = new SilentConnection();
    assertThat(admission.admit(modest, 600)).as("one operation, however large").isTrue();
    assertThat(admission.admit(modest, 1)).isFalse();

    admission.release(greedy, 200);
    admission.release(modest, 600);
    assertThat(admission.admit(greedy, 200)).isTrue();
    assertThat(admission.admit(modest, 250)).isTrue();
  }

  @Test
  void aConnectionHasASmallerShareOfLargeOperationsOrOneOfThem() {
    Admission admission = new Admission(100, 16 << 20, Connection::use);
    Connection greedy = new SilentConnection();
    assertThat(admission.admit(greedy, 1_000)).as("a small one").isTrue();
    assertThat(admission.admit(greedy, 3 << 20)).as("one, however large").isTrue();
    assertThat(admission.admit(greedy, 128 << 10)).isFalse();
    assertThat(admission.admit(greedy, 100 << 10)).as("not a large one").isTrue();
    assertThat(admission.admit(new SilentConnection(), 1 << 20)).as("of another").isTrue();

    admission.release(greedy, 3 << 20);
    for (int i = 0; i < 8; i++) {
      assertThat(admission.admit(greedy, 128 << 10)).as("%d of 8", i + 1).isTrue();
    }
    assertThat(admission.admit(greedy, 128 << 10)).isFalse();
  }

  @Test
  void moreIsNeverReleasedThanWasAdmitted() {
    Admission admission = new Admission(100, 1_000, Connection::use);
    Connection connection = new SilentConnection();
    assertThat(admission.admit(connection, 100)).isTrue();
    assertThatThrownBy(admission::requireNone)
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageContaining("(1, 100)");
    admission.release(connection, 100);
    admission.requireNone();
    assertThatThrownBy(() -> admission.release(connection, 100))
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageContaining("operations in flight must not be negative: left, released (-1, 1)");
  }

  @Test
  void anOperationBeyondTheLimitPassesBesideSmallOnesButOnlyOneAtATime() {
    Admission admission = new Admission(100, 8 << 20, Connection::use);
    Connection busy = new SilentConnection();
    assertThat(admission.admit(busy, 100)).isTrue();

    assertThat(admission.admit(busy, 10 << 20)).isTrue();
    assertThat(admission.admit(new SilentConnection(), 10 << 20)).isFalse();

    admission.release(busy, 10 << 20);
    admission.release(busy, 100);
    admission.requireNone();
  }
}
