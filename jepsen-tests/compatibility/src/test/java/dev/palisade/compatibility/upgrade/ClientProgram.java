package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.EarlyClientProgram.PATIENCE;
import static dev.palisade.compatibility.upgrade.EarlyClientProgram.connect;
import static dev.palisade.compatibility.upgrade.EarlyClientProgram.expect;
import static dev.palisade.compatibility.upgrade.EarlyClientProgram.expectRefusal;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Changes;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Lease;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Role;
import dev.palisade.client.Roles;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Does what {@link EarlyClientProgram} does, and then uses leases, watches, locks and roles. It is
 * compiled against the client of the newest release too, so it may use only what that offers.
 */
final class ClientProgram {
  private ClientProgram() {}

  /** Takes the same arguments as {@link EarlyClientProgram}. */
  public static void main(String[] arguments) {
    EarlyClientProgram.main(arguments);
    try (PalisadeClient client = connect(arguments).build()) {
      watchALeasedKey(client);
      passALockOn(client);
      enforceRoles(client, arguments);
    }
  }

  private static void watchALeasedKey(PalisadeClient client) {
    long written;
    try (Lease lease = client.leases().grant(PATIENCE)) {
      written = client.put("leased", "yes", WriteOptions.none().attachedTo(lease)).revision();
      expect(true, client.leases().renew(lease.id()));
      expect(1L, client.leases().state(lease.id()).orElseThrow().keys());
      expect(1, client.leases().list().size());
    }
    try (WatchIterator watch =
        client.watch(KeyRange.key("leased"), WatchOptions.fromRevision(written)).iterator()) {
      expect(written, watch.poll(PATIENCE).orElseThrow().revision());
      Changes ended = watch.poll(PATIENCE).orElseThrow();
      expect(written + 1, ended.revision());
      expect(true, ended.changes().getFirst().isDeletion());
    }
  }

  private static void passALockOn(PalisadeClient client) {
    AcquireOptions options = AcquireOptions.ttl(PATIENCE);
    LockHandle first = client.locks().acquire("lock", options);
    CompletableFuture<LockHandle> waiting = client.locks().acquireAsync("lock", options);
    client.put("locked", "first", WriteOptions.fencedBy(first));
    expect(false, waiting.isDone());
    first.close();
    try (LockHandle second = waiting.join()) {
      client.put("locked", "second", WriteOptions.fencedBy(second));
      expectRefusal(
          FencedException.class,
          () -> client.put("locked", "late", WriteOptions.fencedBy(first.token())));
      expect(2, client.fences().history("lock").tokens().size());
    }
  }

  private static void enforceRoles(PalisadeClient anyone, String[] arguments) {
    Roles roles = anyone.roles();
    Role.Rule reads = new Role.Rule(List.of("read"), Optional.of(KeyRange.all()), Optional.empty());
    roles.put(new Role("reader", List.of(reads)));
    roles.putPrincipal("root", List.of("root"));
    roles.putPrincipal("reader", List.of("reader"));
    try (PalisadeClient root = connect(arguments).token(roles.addToken("root")).build();
        PalisadeClient reader = connect(arguments).token(roles.addToken("reader")).build()) {
      root.roles().enforce(true);
      expect(Optional.of("second"), reader.get("locked").text());
      expectRefusal(AccessDeniedException.class, () -> reader.put("locked", "no"));
    }
    try (PalisadeClient stranger =
        PalisadeClient.builder().endpoints(arguments[0]).timeout(PATIENCE).build()) {
      expectRefusal(AccessDeniedException.class, () -> stranger.status(arguments[0]));
    }
  }
}
