package dev.palisade.client.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ConnectionTest {
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  private final StateOnly channel = new StateOnly();

  @Test
  void anAttemptIsNotGivenUpForEachCall() {
    Connection connection = new Connection(() -> channel, HOUR_NANOS, 0);
    channel.state = ConnectivityState.CONNECTING;
    for (int i = 0; i < 100; i++) {
      assertThat(connection.forCall(0)).isSameAs(channel);
    }
    assertThat(channel.shutDown).isFalse();
  }

  @Test
  void afterAFailedAttemptTheNextCallGetsAnotherChannelAtOnce() {
    StateOnly next = new StateOnly();
    Iterator<StateOnly> channels = List.of(channel, next).iterator();
    Connection connection = new Connection(channels::next, HOUR_NANOS, 0);
    channel.state = ConnectivityState.TRANSIENT_FAILURE;
    assertThat(connection.forCall(0)).isSameAs(next);
  }

  /** gRPC ends the calls of a channel on the thread that shuts it down. */
  @Test
  void aCallThatEndsWithItsChannelGetsTheNewOneForItsRetry() {
    StateOnly next = new StateOnly();
    Iterator<StateOnly> channels = List.of(channel, next).iterator();
    Connection connection = new Connection(channels::next, 0, 0);
    List<ManagedChannel> retried = new ArrayList<>();
    channel.state = ConnectivityState.CONNECTING;
    channel.ended =
        () -> {
          channel.state = ConnectivityState.SHUTDOWN;
          retried.add(connection.forCall(0));
        };
    connection.forCall(0);
    assertThat(retried).containsExactly(next);
  }

  @ParameterizedTest
  @EnumSource(names = {"CONNECTING", "TRANSIENT_FAILURE"})
  void anAttemptThatHadItsTimeIsGivenUpForAnotherChannel(ConnectivityState state) {
    StateOnly next = new StateOnly();
    Iterator<StateOnly> channels = List.of(channel, next).iterator();
    Connection connection = new Connection(channels::next, 0, 0);
    channel.state = state;
    assertThat(connection.forCall(0)).isSameAs(next);
    assertThat(channel.shutDown).isTrue();
    assertThat(channel.begunAnew).as("calls that start during enterIdle throw").isZero();
  }

  @Test
  void aLongerTimeKeepsARunningAttemptButNoFailedOne() {
    StateOnly next = new StateOnly();
    Iterator<StateOnly> channels = List.of(channel, next).iterator();
    Connection connection = new Connection(channels::next, 0, 0);
    channel.state = ConnectivityState.CONNECTING;
    assertThat(connection.forCall(HOUR_NANOS)).isSameAs(channel);
    channel.state = ConnectivityState.TRANSIENT_FAILURE;
    assertThat(connection.forCall(HOUR_NANOS)).isSameAs(next);
  }

  @Test
  void aConnectionThatIsThereIsLeftAlone() {
    Connection connection = new Connection(() -> channel, 0, 0);
    channel.state = ConnectivityState.READY;
    assertThat(connection.forCall(0)).isSameAs(channel);
    assertThat(channel.begunAnew).isZero();
    assertThat(channel.shutDown).isFalse();
  }

  @Test
  void aConnectionThatIsDroppedLetsItsOtherCallsEnd() {
    Connection connection = new Connection(() -> channel, 0, 0);
    connection.shutdown();
    assertThat(channel.closing).isTrue();
    assertThat(channel.shutDown).as("all calls were cancelled").isFalse();
  }

  /** A channel that is in a state, and counts what is done about it. */
  private static final class StateOnly extends ManagedChannel {
    private ConnectivityState state = ConnectivityState.IDLE;
    private int begunAnew;
    private boolean closing;
    private boolean shutDown;
    private Runnable ended = () -> {};

    @Override
    public ConnectivityState getState(boolean requestConnection) {
      return state;
    }

    @Override
    public void enterIdle() {
      begunAnew++;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      throw new UnsupportedOperationException("nothing is called here");
    }

    @Override
    public String authority() {
      return "nobody";
    }

    @Override
    public ManagedChannel shutdown() {
      closing = true;
      return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
      shutDown = true;
      ended.run();
      return this;
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
