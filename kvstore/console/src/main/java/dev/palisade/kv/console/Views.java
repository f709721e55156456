package dev.palisade.kv.console;

import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.proto.kv.WhoRequest;
import dev.palisade.proto.kv.WhoResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The views of all users who have the console open. Logins are kept only in memory, and only while
 * a browser uses them. Thread-safe.
 */
final class Views implements AutoCloseable {
  private static final int MOST = 16;
  private static final long ANSWER_MILLIS = 10_000;
  private static final String UNKNOWN =
      "no principal of this cluster has this token or password; 'palisade auth list' shows them";
  private static final String NO_ROLES =
      "this cluster does not enforce roles, so a login is not enough; open the console with"
          + " 'palisade console'";

  /** Strangers may guess passwords here; so many that others could not log in are not checked. */
  private static final int MOST_CHECKS = 4;

  private final String self;
  private final Executor threads;
  private final Function<String, ManagedChannel> connect;
  private final Channels checking;
  private final Semaphore checks = new Semaphore(MOST_CHECKS);
  private final View ofNode;
  private final Map<String, View> byLogin = new TreeMap<>();

  /** Whether roles were enforced when the cluster last answered. */
  private volatile boolean wasEnforced;

  Views(String self, Function<String, ManagedChannel> connect, Executor threads) {
    this.threads = threads;
    this.self = self;
    this.connect = connect;
    checking = new Channels(self, connect, "");
    ofNode = new View(threads, self, connect, "");
  }

  /** What this node itself may see: everything, unless roles are enforced. */
  View ofNode() {
    return ofNode;
  }

  /**
   * The view of the principal with this login; null if there is none, or too many users look.
   *
   * @param isLetIn whether the user may see data without a login
   */
  @Nullable View of(String login, boolean isLetIn) {
    try {
      WhoResponse who = ask(login);
      wasEnforced = who.getEnforced();
      return who.getPrincipal().isEmpty() || !isEnough(who, isLetIn) ? null : opened(login);
    } catch (StatusRuntimeException refused) {
      return Wire.isDenied(refused) ? null : known(login, isLetIn);
    }
  }

  /**
   * Without roles, the cluster lets this node's certificate do everything, whatever login comes
   * with it. So a login alone opens nothing then, as on the port for clients.
   */
  private static boolean isEnough(WhoResponse who, boolean isLetIn) {
    return isLetIn || who.getEnforced();
  }

  /** Users who have signed in continue to see the cluster while it has no leader to ask. */
  private synchronized @Nullable View known(String login, boolean isLetIn) {
    return isLetIn || wasEnforced ? byLogin.get(login) : null;
  }

  private synchronized @Nullable View opened(String login) {
    byLogin
        .values()
        .removeIf(
            view -> {
              boolean isLeft = !view.isRead();
              if (isLeft) {
                view.close();
              }
              return isLeft;
            });
    return byLogin.size() >= MOST && !byLogin.containsKey(login)
        ? null
        : byLogin.computeIfAbsent(login, _ -> new View(threads, self, connect, login));
  }

  /**
   * The principal of a login, and whether roles are enforced, as JSON.
   *
   * @param login empty for a user who has not signed in
   * @param isLetIn whether the user may see data without a login
   */
  String who(String login, boolean isLetIn) {
    try {
      WhoResponse who = ask(login);
      if (login.isEmpty()) {
        return Wire.json(WhoResponse.newBuilder().setEnforced(who.getEnforced()));
      }
      if (!isEnough(who, isLetIn)) {
        return Wire.closed(NO_ROLES);
      }
      return who.getPrincipal().isEmpty() ? Wire.closed(UNKNOWN) : Wire.json(who);
    } catch (StatusRuntimeException refused) {
      if (!Wire.isDenied(refused)) {
        return Wire.problem(Wire.why(refused));
      }
      return login.isEmpty()
          ? Wire.json(WhoResponse.newBuilder().setEnforced(true))
          : Wire.closed(UNKNOWN);
    }
  }

  private WhoResponse ask(String login) {
    if (!checks.tryAcquire()) {
      throw Status.UNAVAILABLE
          .withDescription("too many users sign in at the same time; try again")
          .asRuntimeException();
    }
    try {
      Deadline deadline = Deadline.after(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
      StatusResponse status =
          NodeGrpc.newBlockingStub(to(self, login))
              .withDeadline(deadline)
              .status(StatusRequest.getDefaultInstance());
      String leader =
          status.getMembersList().stream()
              .filter(member -> member.getNode() == status.getLeader())
              .map(Member::getClientEndpoint)
              .filter(endpoint -> !endpoint.isEmpty())
              .findFirst()
              .orElseThrow(
                  () ->
                      Status.UNAVAILABLE
                          .withDescription("there is no leader now; try again")
                          .asRuntimeException());
      return AccessGrpc.newBlockingStub(to(leader, login))
          .withDeadline(deadline)
          .who(WhoRequest.getDefaultInstance());
    } finally {
      checks.release();
    }
  }

  private Channel to(String endpoint, String login) {
    Channel channel = checking.to(endpoint);
    return login.isEmpty() ? channel : ClientInterceptors.intercept(channel, Channels.as(login));
  }

  @Override
  public synchronized void close() {
    byLogin.values().forEach(View::close);
    ofNode.close();
    checking.close();
  }
}
