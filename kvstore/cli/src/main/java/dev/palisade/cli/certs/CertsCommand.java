package dev.palisade.cli.certs;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.local.LocalCertificates;
import dev.palisade.cli.output.Json;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Creates a CA, and issues certificates for nodes and clients. */
@Command(
    name = "certs",
    description = {
      "Create a CA, and issue certificates for nodes and clients.",
      "",
      "Writes to the folder 'certs' of --dir. Each certificate has a folder of its own: copy it to"
          + " the machine that needs it, and give it to the node or command with --tls. Keep"
          + " ca/ca.key away from the nodes: anyone who has it can issue certificates."
    })
public final class CertsCommand extends ParentCommand {
  private static final int MOST_DAYS = 3_650;

  private final GlobalOptions options;

  @Option(
      names = "--days",
      scope = ScopeType.INHERIT,
      paramLabel = "N",
      description = "How long new certificates are valid (default: 365).")
  private int days = Math.toIntExact(LocalCertificates.LIFE.toDays());

  /** The command, with the options of all commands. */
  public CertsCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(name = "init", description = "Create the CA of a cluster.")
  void init(
      @Option(
              names = "--cluster-id",
              paramLabel = "N",
              description =
                  "Id of the cluster, the same as --cluster-id of its nodes. Default: a random"
                      + " one.")
          @Nullable Long clusterId)
      throws IOException {
    if (clusterId != null && clusterId < 1) {
      throw new CommandFailed(
          ExitCode.USAGE, "--cluster-id is " + clusterId + "; expected a positive number");
    }
    long id =
        clusterId == null ? ThreadLocalRandom.current().nextLong(1, Integer.MAX_VALUE) : clusterId;
    certificates().create(id);
    Path folder = LocalCertificates.folder(options.folder());
    options.show(
        () -> Json.object().put("cluster_id", id).put("folder", folder.toString()),
        () ->
            """
            created a CA for cluster %d in %s
            keep ca/ca.key away from the nodes; if they have ids, start them with --cluster-id %d
            """
                .formatted(id, folder, id));
  }

  @Command(name = "node", description = "Issue a certificate for a node.")
  void node(
      @Parameters(index = "0", paramLabel = "NODE", description = "Name or id of the node.")
          String name,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "HOST",
              description =
                  "Host names and IP addresses that clients use to reach the node, without ports.")
          List<String> hosts)
      throws IOException {
    if (!name.matches("[-+]?[0-9]{1,18}")) {
      issued("node " + name, certificates().issueMember(name, hosts));
      return;
    }
    long node = Long.parseLong(name);
    if (node < 1 || node > 999_999_999) {
      throw new CommandFailed(ExitCode.USAGE, "node " + node + " is not an id from 1 to 999999999");
    }
    issued("node " + node, certificates().issueNode((int) node, hosts));
  }

  @Command(name = "client", description = "Issue a certificate for a client.")
  void client(
      @Parameters(paramLabel = "NAME", description = "Name of the client, for example 'billing'.")
          String name)
      throws IOException {
    issued("client " + name, certificates().issueClient(name));
  }

  @Command(
      name = "monitor",
      description = "Issue a certificate that opens only metrics and health checks.")
  void monitor(
      @Parameters(
              paramLabel = "NAME",
              description = "Name of the monitor, for example 'prometheus'.")
          String name)
      throws IOException {
    Path folder = certificates().issueMonitor(name);
    options.show(
        () -> Json.object().put("folder", folder.toString()),
        () -> "certificate of monitor " + name + " in " + folder + "\n");
  }

  @Command(
      name = "rotate",
      description = {
        "Replace all certificates and their keys.",
        "",
        "Nodes and Java clients use the new files within seconds; established connections continue."
            + " To replace the CA too, run 'rotate --new-ca', then 'rotate', then 'rotate"
            + " --drop-old-ca'. After each step, copy the folders to their machines and wait until"
            + " all nodes and clients use them."
      })
  void rotate(
      @Option(names = "--new-ca", description = "Create another CA, and trust both.")
          boolean newAuthority,
      @Option(names = "--drop-old-ca", description = "Trust only the newest CA.") boolean dropOld)
      throws IOException {
    if (newAuthority && dropOld) {
      throw new CommandFailed(
          ExitCode.USAGE, "--new-ca begins a replacement and --drop-old-ca ends it; give one");
    }
    CertificateFolder certificates = certificates();
    if (newAuthority) {
      changed("trust the new CA as well", certificates.addAuthority());
    } else if (dropOld) {
      changed("trust only the newest CA", certificates.dropOldAuthorities());
    } else {
      changed("have new certificates", certificates.renewAll());
    }
  }

  @Command(
      name = "revoke",
      description = {
        "Revoke all certificates of a node, a client or a monitor, and delete its folder.",
        "",
        "Copy the changed folders to the nodes: they then refuse new connections with them."
      })
  void revoke(
      @Parameters(paramLabel = "FOLDER", description = "Its folder, for example 'node-4'.")
          String holder)
      throws IOException {
    changed("refuse the certificate of " + holder, certificates().revoke(holder));
  }

  private CertificateFolder certificates() {
    OptionRange.check("--days", days, 1, MOST_DAYS);
    return LocalCertificates.in(options.folder(), Duration.ofDays(days));
  }

  private void issued(String whose, Path folder) {
    options.show(
        () -> Json.object().put("folder", folder.toString()),
        () -> "certificate of " + whose + " for --tls " + folder + "\n");
  }

  private void changed(String how, List<Path> folders) {
    List<String> names = folders.stream().map(folder -> folder.getFileName().toString()).toList();
    options.show(
        () -> Json.object().put("changed", names),
        () -> String.join(", ", names) + " now " + how + "\n");
  }
}
