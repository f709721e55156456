package dev.palisade.harness.internal.hostile;

import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Opens more connections than a node allows, or many streams, and leaves them idle. */
final class Crowds implements Round {
  private static final int STREAMS = 2_000;
  private static final long STAY_SECONDS = 5;

  private final int connections;

  private Crowds(int connections) {
    this.connections = connections;
  }

  /** Each stream has its own connection. */
  static Crowds ofConnections() {
    return new Crowds(STREAMS);
  }

  /** The streams share four connections. */
  static Crowds ofStreams() {
    return new Crowds(4);
  }

  @Override
  public void run(Victims victims, RandomGenerator rng) throws InterruptedException {
    Victim leader = victims.leader();
    for (int i = 0; i < connections; i++) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      ManagedChannel channel = victims.connect(leader.client());
      for (int stream = 0; stream < STREAMS / connections; stream++) {
        OpenStreams.begin(channel, 1);
      }
    }
    TimeUnit.SECONDS.sleep(STAY_SECONDS);
    victims.hangUp();
  }
}
