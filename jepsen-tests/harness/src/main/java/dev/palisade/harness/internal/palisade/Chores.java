package dev.palisade.harness.internal.palisade;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.LockHandle;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Role;
import dev.palisade.client.Roles;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.workload.OrdinaryLifeWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What an operator does to a cluster in {@link OrdinaryLifeWorkload}. Each chore returns what went
 * wrong, and throws if a call fails that must succeed. They must run one at a time.
 */
final class Chores {
  private static final String PREFIX = "ordinary-life/chores/";
  private static final String OPERATOR = "operator";
  private static final String TENANT = "tenant";
  private static final int VALUE_BYTES = 256 << 10;

  /** How long the cluster may need to free its disks, or to start. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Population population;

  Chores(Cluster cluster, Population population) {
    this.cluster = cluster;
    this.population = population;
  }

  /** Takes the role of a principal that holds a lock, and then drops the principal. */
  List<String> changeRoles() {
    String token;
    try (PalisadeClient anybody = population.builder().build()) {
      anybody.roles().putPrincipal(OPERATOR, List.of("root"));
      token = anybody.roles().addToken(OPERATOR);
    }
    try (PalisadeClient operator = population.builder().token(token).build()) {
      Roles roles = operator.roles();
      Optional<KeyRange> own = Optional.of(KeyRange.prefix(PREFIX));
      List<String> verbs = List.of("read", "write", "lease", "fence.grant");
      roles.put(new Role(TENANT, List.of(new Role.Rule(verbs, own, own))));
      roles.putPrincipal(TENANT, List.of(TENANT));
      roles.enforce(true);
      try (PalisadeClient tenant = population.builder().token(roles.addToken(TENANT)).build()) {
        return dismiss(tenant, operator);
      } finally {
        roles.enforce(false);
      }
    }
  }

  private static List<String> dismiss(PalisadeClient tenant, PalisadeClient operator) {
    List<String> wrong = new ArrayList<>();
    String name = PREFIX + "roles";
    LockHandle first = tenant.locks().acquire(name, AcquireOptions.standard());
    operator.roles().putPrincipal(TENANT, List.of());
    try {
      tenant.put(name, "", WriteOptions.fencedBy(first));
      wrong.add("a principal without a role wrote");
    } catch (AccessDeniedException _) {
      if (operator.get(name).kv().isPresent()) {
        wrong.add("a denied put was applied");
      }
    }
    operator.roles().dropPrincipal(TENANT);
    try (LockHandle _ = operator.locks().acquire(name, AcquireOptions.standard())) {
      if (first.isHeld()) {
        wrong.add("two clients hold lock " + name);
      }
    }
    operator.roles().holdings().stream()
        .filter(each -> each.principal().equals(TENANT))
        .forEach(each -> wrong.add("a dropped principal has " + each));
    return wrong;
  }

  /** Puts values until the store is full. Then a new client empties it, and puts work again. */
  List<String> fillAndEmpty() {
    try (PalisadeClient loader = population.builder().build()) {
      long most = 2 * OrdinaryLifeWorkload.STATE_BYTES / VALUE_BYTES;
      for (long number = 0; fits(loader, number); number++) {
        if (number == most) {
          return List.of("the store took twice its limit");
        }
      }
    }
    try (PalisadeClient operator = population.builder().build()) {
      operator.compact(operator.delete(KeyRange.prefix(PREFIX + "bulk/")).revision());
    }
    try (PalisadeClient patient = population.builder().timeout(PATIENCE).build()) {
      return fits(patient, 0) ? List.of() : List.of("the store stayed full after it was emptied");
    }
  }

  private static boolean fits(PalisadeClient loader, long number) {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value); // It must not compress.
    try {
      loader.put(Bytes.of(PREFIX + "bulk/" + number), Bytes.wrap(value));
      return true;
    } catch (OverloadedException e) {
      if (e.isDiskFull()) {
        return false;
      }
      throw e;
    }
  }

  /** Restores all nodes from a backup, under a client that took a token after it. */
  List<String> restore(PalisadeSystem system) throws IOException, InterruptedException {
    List<String> wrong = new ArrayList<>();
    String name = PREFIX + "restore";
    List<NodePlan> nodes = cluster.nodes().stream().map(cluster::plan).toList();
    Path backup = nodes.getFirst().directory().resolve("backup");
    try (PalisadeClient survivor = population.builder().build()) {
      survivor.put(name, "in the backup");
      system.save(nodes, backup);
      FenceToken old = survivor.fences().grant(name, "survivor");
      survivor.put(name, "after the backup", WriteOptions.fencedBy(old));
      startFrom(backup, system, nodes);
      try (PalisadeClient newcomer = population.builder().build()) {
        if (newcomer.fences().grant(name, "newcomer").token() <= old.token()) {
          wrong.add("a token is not above that of the old cluster");
        }
        try {
          survivor.put(name, "with an old token", WriteOptions.fencedBy(old));
          wrong.add("a token of the old cluster was accepted");
        } catch (FencedException _) {
          survivor.put(name + "/later", ""); // The client itself goes on.
        }
        String value = newcomer.get(name).text().orElse("missing");
        if (!value.equals("in the backup")) {
          wrong.add("the restored key is '" + value + "'");
        }
      }
    } finally {
      Files.deleteIfExists(backup);
    }
    return wrong;
  }

  private void startFrom(Path backup, PalisadeSystem system, List<NodePlan> nodes)
      throws InterruptedException {
    cluster.nodes().forEach(cluster::kill);
    system.restore(nodes, backup);
    cluster.nodes().forEach(cluster::start);
    if (!cluster.awaitReady(PATIENCE)) {
      throw new ClusterException("the restored cluster did not start; see " + cluster.log(1));
    }
  }
}
