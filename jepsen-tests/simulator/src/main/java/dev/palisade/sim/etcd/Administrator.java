package dev.palisade.sim.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Principal;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.sim.world.Backup;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Protects the prefixes and compacts the history. In some runs it also enforces roles, ends the
 * logins of users, upgrades nodes and restores backups. Not thread-safe.
 */
public final class Administrator {
  private static final String ROOT = "root";
  private static final String ROLE = "application";

  private final Workload workload;
  private final Rng rng;
  private final NativeClient client;
  private final ArrayDeque<Consumer<Operation.Builder>> setUp = new ArrayDeque<>();
  private @Nullable Backup backup;

  public Administrator(Workload workload) {
    this.workload = workload;
    rng = workload.rng();
    client = new NativeClient(workload, ROOT);
  }

  /** Prepares a cluster that has no faults yet. */
  public void setUp(boolean enforcesRoles) {
    for (String owner : Workload.OWNERS) {
      ByteString prefix = Messages.bytes(Workload.prefixOf(owner));
      if (Workload.FENCES.contains(owner)) {
        setUp.add(call -> call.getGrantBuilder().setFence(owner).setHolder(ROOT));
        setUp.add(call -> call.getProtectBuilder().setPrefix(prefix).setFence(owner));
      } else {
        setUp.add(
            call -> call.getProtectBuilder().setPrefix(prefix).setLockKey(Messages.bytes(owner)));
      }
    }
    if (enforcesRoles) {
      setUp.add(Administrator::putRole);
      admit(ROOT, ROOT);
      Workload.USERS.forEach(user -> admit(user, ROLE));
      setUp.add(call -> call.getChangeAccessBuilder().setEnforce(true));
    }
    continueSetUp();
  }

  public boolean hasSetUp() {
    return setUp.isEmpty();
  }

  private void admit(String user, String role) {
    setUp.add(
        call ->
            call.getChangeAccessBuilder().getPutPrincipalBuilder().setName(user).addRoles(role));
    setUp.add(call -> addCertificate(call, user));
  }

  private void continueSetUp() {
    if (setUp.isEmpty()) {
      workload.repeat(4 * Workload.SECOND, this::compact);
      workload.repeat(Workload.SECOND, this::endLogin);
      if (workload.reusesValues()) {
        workload.repeat(3 * Workload.SECOND, this::requireRevision);
      }
      if (Rng.of(workload.world().seed(), "replaced protections").chance(0.25)) {
        workload.repeat(2 * Workload.SECOND, this::replaceProtection);
      }
      renewLogins();
      return;
    }
    client.change(
        setUp.getFirst(),
        result -> {
          if (result != null) {
            setUp.removeFirst();
          }
          continueSetUp();
        });
  }

  /** Upgrades every node, and makes and restores backups, at random times within this period. */
  public void maintain(long periodNanos) {
    for (SimNode node : workload.world().nodes()) {
      workload.after(
          rng.between(0, periodNanos / 2),
          () -> {
            if (node.upgrade()) {
              node.start();
              workload.count("upgrade");
            }
          });
    }
    for (int i = 2 * rng.below(3); i > 0; i--) {
      workload.after(rng.between(0, periodNanos), this::restoreOrBackUp);
    }
  }

  private void restoreOrBackUp() {
    if (backup == null) {
      backup = new Backup(workload.history().rows());
    } else {
      workload.restore(backup);
      backup = null;
    }
  }

  /** It is repeated, since the cluster may lack the level, and a restore may take it back. */
  private void requireRevision() {
    client.change(
        call ->
            call.getProtectBuilder()
                .setPrefix(Messages.bytes(Workload.prefixOf(Workload.KEY_LOCK)))
                .setRevisionLockKey(Messages.bytes(Workload.KEY_LOCK)),
        _ -> {});
  }

  /** Protects a prefix above the lock of one key: usually by that lock, sometimes by a fence. */
  private void replaceProtection() {
    String fence = Workload.FENCES.getFirst();
    ProtectRequest.Builder replace =
        ProtectRequest.newBuilder()
            .setPrefix(Messages.bytes(Workload.KEY_LOCK.substring(0, 1)))
            .setReplace(true);
    if (rng.chance(0.8)) {
      replace.setLockKey(Messages.bytes(Workload.KEY_LOCK));
    } else {
      replace.setFence(fence);
    }
    if (rng.chance(0.5)) {
      replace.addGuardsBuilder().setFence(fence).setToken(workload.tokenOf(fence).token());
    }
    client.change(call -> call.setProtect(replace), _ -> {});
  }

  private void compact() {
    client.change(call -> call.getCompactBuilder().setKeep(1 + rng.below(30)), _ -> {});
  }

  private void endLogin() {
    Principal user = workload.history().machine().policy().principal(rng.pick(Workload.USERS));
    if (user != null && !user.credentials().isEmpty()) {
      long id = user.credentials().getFirst().id();
      client.change(
          call ->
              call.getChangeAccessBuilder()
                  .getDropCredentialBuilder()
                  .setPrincipal(user.name())
                  .getCredentialBuilder()
                  .setId(id),
          result -> {
            if (result != null && !result.hasError()) {
              workload.count("end login");
            }
          });
    }
  }

  private void renewLogins() {
    for (Principal user : workload.history().machine().policy().principals()) {
      if (user.credentials().isEmpty()) {
        client.change(call -> addCertificate(call, user.name()), _ -> {});
      }
    }
    workload.after(Workload.SECOND / 2, this::renewLogins);
  }

  private static void putRole(Operation.Builder call) {
    call.getChangeAccessBuilder()
        .getPutRoleBuilder()
        .setName(ROLE)
        .addRulesBuilder()
        .addAllVerbs(List.of("read", "write", "watch", "lease", "fence.grant", "fence.release"))
        .setKeys(AccessRange.getDefaultInstance())
        .setFences(AccessRange.getDefaultInstance());
  }

  private static void addCertificate(Operation.Builder call, String user) {
    call.getChangeAccessBuilder()
        .getAddCredentialBuilder()
        .setPrincipal(user)
        .getCredentialBuilder()
        .setCertificate(user);
  }
}
