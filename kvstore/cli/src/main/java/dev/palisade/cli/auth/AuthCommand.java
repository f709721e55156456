package dev.palisade.cli.auth;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.base.SecretFile;
import dev.palisade.cli.base.Steps;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Holding;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.Principal;
import dev.palisade.client.Role;
import dev.palisade.client.RoleList;
import dev.palisade.client.Roles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Roles and principals. */
@Command(
    name = "auth",
    description = {
      "Decide who may do what. Everybody may do everything until 'palisade auth enable'.",
      "",
      "  palisade auth add admin --roles root",
      "  palisade auth role worker 'read,write keys=jobs/* fences=jobs/*' 'lease'",
      "  palisade auth add billing --roles worker",
      "  palisade auth enable",
      "",
      "Verbs: read, write, watch, lease, fence.grant, fence.release, protect, member, snapshot,"
          + " admin. The role 'root' exists always and allows everything."
    })
public final class AuthCommand extends ParentCommand {
  private final GlobalOptions options;

  /** With the options of all commands. */
  public AuthCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "role",
      description = "Define a role, or replace it. It allows what at least one rule allows.")
  void role(
      @Parameters(index = "0", paramLabel = "NAME", description = "Name of the role.") String name,
      @Parameters(
              index = "1..*",
              paramLabel = "RULE",
              converter = RuleText.class,
              description = {
                "VERB,… keys=RANGE fences=RANGE. A RANGE is one name, PREFIX*, FROM..TO without its"
                    + " end, or * for all."
              })
          List<Role.Rule> rules) {
    change("role " + name, client -> client.roles().put(new Role(name, rules)));
  }

  @Command(name = "drop-role", description = "Take a role from all principals, and drop it.")
  void dropRole(@Parameters(paramLabel = "NAME", description = "Name of the role.") String name) {
    change("dropped role " + name, client -> client.roles().drop(name));
  }

  @Command(
      name = "add",
      description = {
        "Add a principal, or change its roles, and add credentials.",
        "",
        "A new principal without --token or --password-file is recognized by the certificate of"
            + " 'palisade certs client NAME'."
      })
  void add(
      @Parameters(paramLabel = "NAME", description = "Name of the principal.") String name,
      @Option(
              names = "--roles",
              split = ",",
              paramLabel = "ROLE,…",
              description = "All of its roles. Default: those that it has.")
          @Nullable List<String> roles,
      @Option(
              names = "--certificate",
              paramLabel = "SUBJECT",
              description =
                  "The subject of its certificate, if a CA other than Palisade's issued it.")
          @Nullable String certificate,
      @Option(names = "--token", description = "Make a token, and print it once.") boolean token,
      @Option(
              names = "--password-file",
              paramLabel = "FILE",
              description = "Set the password to the first line of this file.")
          @Nullable String passwordFile)
      throws IOException {
    String password = passwordFile == null ? null : firstLineOf(passwordFile);
    List<String> made = new ArrayList<>();
    change(
        "principal " + name,
        client -> {
          Steps steps = new Steps();
          Roles access = client.roles();
          Principal before = find(client, name);
          boolean needsCertificate = before == null && !token && password == null;
          try {
            putPrincipal(access, name, before, roles, steps);
            if (certificate != null || needsCertificate) {
              long id = access.addCertificate(name, certificate == null ? name : certificate);
              steps.took("it has the certificate", () -> access.revoke(name, id));
            }
            if (password != null) {
              access.setPassword(name, password.toCharArray());
              steps.took("it has the password");
            }
            if (token) {
              made.add(access.addToken(name));
            }
          } catch (PalisadeException failure) {
            throw steps.failed(failure, "see 'palisade auth list'");
          }
        });
    made.forEach(
        secret -> options.show(() -> Json.object().put("token", secret), () -> secret + "\n"));
  }

  private static void putPrincipal(
      Roles access,
      String name,
      @Nullable Principal before,
      @Nullable List<String> roles,
      Steps steps) {
    if (before == null) {
      access.putPrincipal(name, roles == null ? List.of() : roles);
      steps.took("principal '" + name + "' exists", () -> access.dropPrincipal(name));
    } else if (roles != null) {
      access.putPrincipal(name, roles);
      steps.took(
          "principal '" + name + "' has the new roles",
          () -> access.putPrincipal(name, before.roles()));
    }
  }

  private String firstLineOf(String file) throws IOException {
    String password =
        SecretFile.lines(options.environment().path(file)).stream()
            .findFirst()
            .orElseThrow(() -> new CommandFailed(ExitCode.USAGE, "the file " + file + " is empty"));
    if (!password.equals(password.strip())) {
      options.note("the password in " + file + " begins or ends with a space, which is part of it");
    }
    return password;
  }

  private static @Nullable Principal find(PalisadeClient client, String name) {
    return client.roles().list().principals().stream()
        .filter(principal -> principal.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  @Command(
      name = "drop",
      description =
          "Drop a principal. Its sessions and watches end within a second, and its leases run out.")
  void drop(@Parameters(paramLabel = "NAME", description = "Name of the principal.") String name) {
    change("dropped principal " + name, client -> client.roles().dropPrincipal(name));
  }

  @Command(
      name = "revoke",
      description = "Revoke one credential of a principal. 'palisade auth list' shows their ids.")
  void revoke(
      @Parameters(index = "0", paramLabel = "NAME", description = "Name of the principal.")
          String name,
      @Parameters(index = "1", paramLabel = "ID", description = "Id of the credential.")
          long credential) {
    change("revoked credential " + credential, client -> client.roles().revoke(name, credential));
  }

  @Command(
      name = "holdings",
      description = "Show how many sessions, kept answers, leases and places each principal has.")
  void holdings() {
    List<Holding> found = Connection.call(options, client -> client.roles().holdings());
    options.show(
        () -> HoldingPrinter.json(found),
        () -> options.fit(HoldingPrinter.table(found)).toString());
  }

  @Command(
      name = "end",
      description = {
        "End the sessions and leases of a principal, also a dropped one.",
        "",
        "Its locks pass on at once, while their holders may still believe that they have them. The"
            + " store refuses their tokens."
      })
  void end(@Parameters(paramLabel = "NAME", description = "Name of the principal.") String name) {
    try (PalisadeClient client = Connection.open(options)) {
      long before = Long.MAX_VALUE;
      for (long left; (left = client.roles().endHoldings(name)) > 0; before = left) {
        if (left >= before) {
          throw new CommandFailed(
              ExitCode.ERROR,
              "principal '%s' takes new leases as fast as they end; drop it first".formatted(name));
        }
        options.note("%,d leases are left".formatted(left));
      }
    }
    options.note("ended the sessions and leases of " + name);
  }

  @Command(
      name = "enable",
      description = {
        "Enforce roles: from now on, a role must allow each call.",
        "",
        "Refused unless this command itself comes from a principal with the role 'root'."
      })
  void enable() {
    change("callers need roles", client -> client.roles().enforce(true));
  }

  @Command(
      name = "disable",
      description = "From now on, everybody who can connect may do everything.")
  void disable() {
    change("everybody may do everything", client -> client.roles().enforce(false));
  }

  @Command(
      name = "who",
      description = "Show the principal that this command authenticates as, and its roles.")
  void who() {
    try (PalisadeClient client = Connection.open(options)) {
      Principal self = client.roles().whoAmI();
      options.show(
          () -> Json.object().put("principal", self.name()).put("roles", self.roles()),
          () ->
              self.name().isEmpty()
                  ? "no principal\n"
                  : self.name() + " with the roles " + String.join(", ", self.roles()) + "\n");
    }
  }

  @Command(name = "list", description = "Show all roles and principals, without their secrets.")
  void list() {
    RoleList found = Connection.call(options, client -> client.roles().list());
    Table roles = new Table("ROLE", "ALLOWS");
    found
        .roles()
        .forEach(
            role ->
                roles.row(
                    role.name(),
                    role.rules().stream().map(RuleText::show).collect(Collectors.joining("; "))));
    Table principals = new Table("PRINCIPAL", "ROLES", "CREDENTIALS");
    found
        .principals()
        .forEach(
            each ->
                principals.row(
                    each.name(),
                    String.join(",", each.roles()),
                    each.credentials().stream()
                        .map(credential -> credential.id() + ": " + credential.kind())
                        .collect(Collectors.joining("; "))));
    options.show(
        () -> json(found),
        () ->
            (found.enforced() ? "callers need roles\n" : "everybody may do everything\n")
                + options.fit(roles)
                + options.fit(principals));
  }

  private static Json json(RoleList found) {
    return Json.object()
        .put("enforced", found.enforced())
        .put(
            "roles",
            found.roles().stream()
                .map(
                    role ->
                        Json.object()
                            .put("name", role.name())
                            .put("rules", role.rules().stream().map(RuleText::show).toList()))
                .toList())
        .put(
            "principals",
            found.principals().stream()
                .map(
                    each ->
                        Json.object()
                            .put("name", each.name())
                            .put("roles", each.roles())
                            .put(
                                "credentials",
                                each.credentials().stream()
                                    .map(
                                        credential ->
                                            Json.object()
                                                .put("id", credential.id())
                                                .put("kind", credential.kind()))
                                    .toList()))
                .toList());
  }

  private void change(String what, Consumer<PalisadeClient> change) {
    try (PalisadeClient client = Connection.open(options)) {
      change.accept(client);
      awaitAllNodes(client);
    }
    options.note(what);
  }

  /** A node that has not applied the change yet still decides by the roles before it. */
  private void awaitAllNodes(PalisadeClient client) {
    long applied = 0;
    List<String> reachable = new ArrayList<>();
    for (String endpoint : options.endpoints()) {
      try {
        NodeStatus status = client.nodes().status(endpoint);
        applied = Math.max(applied, status.appliedIndex());
        reachable.add(endpoint);
      } catch (PalisadeException unreachable) {
        options.note("node at " + endpoint + " does not answer; it may not know the change yet");
      }
    }
    for (String endpoint : reachable) {
      try {
        client.nodes().stateHash(endpoint, applied);
      } catch (PalisadeException late) {
        options.note("node at " + endpoint + " does not know the change yet");
      }
    }
  }
}
