package dev.palisade.harness.internal.hostile;

import dev.palisade.harness.net.Address;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.LocksGrpc;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.SessionsGrpc;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.raft.PeerGrpc;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Sends bytes that are not HTTP/2, and messages that the called method cannot parse. */
final class Garbage implements Round {
  private static final List<ServiceDescriptor> FOR_CLIENTS =
      List.of(
          KvGrpc.getServiceDescriptor(),
          FencesGrpc.getServiceDescriptor(),
          LeasesGrpc.getServiceDescriptor(),
          LocksGrpc.getServiceDescriptor(),
          SessionsGrpc.getServiceDescriptor(),
          NodeGrpc.getServiceDescriptor(),
          SnapshotsGrpc.getServiceDescriptor());
  private static final int TIMES = 20;
  private static final int CONNECTIONS = 30;
  private static final int CONNECT_MILLIS = 1_000;
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  @Override
  public void run(Victims victims, RandomGenerator rng) throws InterruptedException {
    Victim node = victims.nodes().get(rng.nextInt(victims.nodes().size()));
    ManagedChannel channel = victims.connect(node.client());
    for (ServiceDescriptor service : FOR_CLIENTS) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        send(channel, method, rng);
      }
    }
    ManagedChannel peers = victims.connect(node.peers());
    for (MethodDescriptor<?, ?> method : PeerGrpc.getServiceDescriptor().getMethods()) {
      send(peers, method, rng);
    }
    victims.hangUp();
    for (int i = 0; i < CONNECTIONS && !Thread.currentThread().isInterrupted(); i++) {
      write(i % 2 == 0 ? node.client() : node.peers(), rng);
    }
  }

  private static void send(
      ManagedChannel channel, MethodDescriptor<?, ?> method, RandomGenerator rng)
      throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(TIMES);
    for (int i = 0; i < TIMES; i++) {
      byte[] junk = new byte[rng.nextInt(1, 300)];
      rng.nextBytes(junk);
      junk[0] = (byte) 0x0a; // The first field claims a length, which is usually wrong.
      Victims.send(channel, method, junk, ended);
    }
    ended.await(1, TimeUnit.SECONDS);
  }

  private static void write(Address to, RandomGenerator rng) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(to.host(), to.port()), CONNECT_MILLIS);
      OutputStream out = socket.getOutputStream();
      if (rng.nextBoolean()) {
        out.write(PREFACE.getBytes(StandardCharsets.US_ASCII));
      }
      byte[] junk = new byte[rng.nextInt(1, 20_000)];
      rng.nextBytes(junk);
      out.write(junk);
      out.flush();
    } catch (IOException hungUp) {
      // The node closed the connection, as it should.
    }
  }
}
