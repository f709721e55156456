package dev.palisade.harness.fault;

import dev.palisade.internal.tls.TlsFolder;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocketFactory;

/**
 * Many clients that arrive at once. Each opens a connection with TLS, and puts a key through etcd's
 * JSON gateway. They have a process of their own, so that their handshakes hold up no thread of the
 * run, and bare sockets, because as many gRPC channels would need more time than the node.
 */
final class CrowdProgram {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final long RETRY_MILLIS = 1_000;
  private static final String BODY = "{\"key\":\"Y3Jvd2Q=\"}";
  private static final String OK = "HTTP/1.1 200";

  private final SSLSocketFactory tls;
  private final InetSocketAddress node;
  private final Set<Integer> connected = ConcurrentHashMap.newKeySet();

  /** Keeps the connections open until the process ends. */
  private final Queue<Socket> staying = new ConcurrentLinkedQueue<>();

  private CrowdProgram(SSLSocketFactory tls, InetSocketAddress node) {
    this.tls = tls;
    this.node = node;
  }

  /**
   * Prints numbers, each on a line: the clients, when they start; then how many have connected, how
   * many were served, and the milliseconds that this took. Ends when its input is closed.
   *
   * @param arguments the number of clients, the folder of their certificate, a host and a port
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    File folder = new File(arguments[1]);
    JdkSslContext tls =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(
                    new File(folder, TlsFolder.CERTIFICATE), new File(folder, TlsFolder.KEY))
                .trustManager(new File(folder, TlsFolder.AUTHORITIES))
                .build();
    new CrowdProgram(
            tls.context().getSocketFactory(),
            new InetSocketAddress(arguments[2], Integer.parseInt(arguments[3])))
        .arrive(Integer.parseInt(arguments[0]));
  }

  private void arrive(int clients) throws IOException, InterruptedException {
    put(clients + 1); // If a single client fails, the crowd would prove nothing.
    connected.clear();
    System.out.println(clients);
    long began = System.nanoTime();
    CountDownLatch waiting = new CountDownLatch(clients);
    IntStream.rangeClosed(1, clients)
        .forEach(client -> Thread.startVirtualThread(() -> keepTrying(client, began, waiting)));
    long unserved = waiting.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) ? 0 : waiting.getCount();
    System.out.println(connected.size());
    System.out.println(clients - unserved);
    System.out.println(millisSince(began));
    System.in.readAllBytes();
    Reference.reachabilityFence(staying);
  }

  private void keepTrying(int client, long began, CountDownLatch waiting) {
    while (millisSince(began) < TIMEOUT_MILLIS) {
      try {
        put(client);
        waiting.countDown();
        return;
      } catch (IOException e) {
        System.err.println(e);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
      }
    }
  }

  private void put(int client) throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(node, TIMEOUT_MILLIS);
      connected.add(client);
      // Sessions are cached by this port, so no client resumes that of another.
      Socket secure = tls.createSocket(socket, node.getHostString(), client, true);
      String request =
          "POST /v3/kv/put HTTP/1.1\r\nHost: "
              + node.getHostString()
              + "\r\nContent-Length: "
              + BODY.length()
              + "\r\n\r\n"
              + BODY;
      secure.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      String status =
          new String(secure.getInputStream().readNBytes(OK.length()), StandardCharsets.UTF_8);
      if (!status.equals(OK)) {
        throw new IOException("the node answered '" + status + "'");
      }
      staying.add(secure);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
