package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.Holding;
import dev.palisade.kv.state.command.Command;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessHolding;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.ListAccessResponse;
import dev.palisade.proto.kv.PasswordHash;
import dev.palisade.proto.kv.WhoResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts roles and principals from and to the wire format. */
public final class WireAccess {
  private WireAccess() {}

  /**
   * The command that makes this change.
   *
   * @throws IllegalArgumentException if a field has a value that no version of the protocol knows
   */
  static Command command(ChangeAccessRequest request) {
    if (request.hasIfVersion()) {
      return new Command.ChangeAccessIf(
          request.getIfVersion(), change(request), request.getAdministrator());
    }
    if (!request.getAdministrator().isEmpty()) {
      throw new IllegalArgumentException("administrator needs if_version; set that too");
    }
    return change(request);
  }

  private static Command.AccessCommand change(ChangeAccessRequest request) {
    return switch (request.getChangeCase()) {
      case PUT_ROLE -> new Command.PutRole(role(request.getPutRole()));
      case DROP_ROLE -> new Command.DropRole(request.getDropRole());
      case PUT_PRINCIPAL ->
          new Command.PutPrincipal(
              request.getPutPrincipal().getName(),
              List.copyOf(request.getPutPrincipal().getRolesList()));
      case DROP_PRINCIPAL -> new Command.DropPrincipal(request.getDropPrincipal());
      case ADD_CREDENTIAL ->
          new Command.AddCredential(
              request.getAddCredential().getPrincipal(),
              credential(request.getAddCredential().getCredential()));
      case DROP_CREDENTIAL ->
          new Command.DropCredential(
              request.getDropCredential().getPrincipal(),
              request.getDropCredential().getCredential().getId());
      case ENFORCE -> new Command.EnforceRoles(request.getEnforce());
      case CHANGE_NOT_SET ->
          throw new IllegalArgumentException("the change of roles or principals is empty");
    };
  }

  /** The name of the role or the principal that this changes. */
  public static ByteString subject(ChangeAccessRequest request) {
    return switch (request.getChangeCase()) {
      case PUT_ROLE -> request.getPutRole().getNameBytes();
      case DROP_ROLE -> request.getDropRoleBytes();
      case PUT_PRINCIPAL -> request.getPutPrincipal().getNameBytes();
      case DROP_PRINCIPAL -> request.getDropPrincipalBytes();
      case ADD_CREDENTIAL -> request.getAddCredential().getPrincipalBytes();
      case DROP_CREDENTIAL -> request.getDropCredential().getPrincipalBytes();
      case ENFORCE, CHANGE_NOT_SET -> ByteString.EMPTY;
    };
  }

  public static Role role(AccessRole role) {
    return new Role(role.getName(), role.getRulesList().stream().map(WireAccess::rule).toList());
  }

  private static Rule rule(AccessRule rule) {
    List<Verb> verbs = rule.getVerbsList().stream().map(WireAccess::verb).sorted().toList();
    return new Rule(
        verbs.stream().distinct().toList(),
        rule.hasKeys() ? interval(rule.getKeys()) : null,
        rule.hasFences() ? interval(rule.getFences()) : null);
  }

  private static Verb verb(String word) {
    return Verb.named(word)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown verb '%s'; expected read, write, watch, lease, fence.grant, fence.release, protect, member, snapshot or admin"
                        .formatted(word)));
  }

  private static Interval interval(AccessRange range) {
    return new Interval(
        range.getFrom().toByteArray(), range.hasTo() ? range.getTo().toByteArray() : null);
  }

  private static Credential credential(AccessCredential credential) {
    return switch (credential.getProofCase()) {
      case CERTIFICATE -> new Credential.Certificate(0, readable(credential.getCertificate()));
      case PASSWORD ->
          !credential.getPassword().getBcrypt().isEmpty()
              ? new Credential.Bcrypt(0, credential.getPassword().getBcrypt())
              : new Credential.Password(
                  0,
                  credential.getPassword().getIterations(),
                  credential.getPassword().getSalt().toByteArray(),
                  credential.getPassword().getHash().toByteArray());
      case TOKEN_DIGEST -> new Credential.Token(0, credential.getTokenDigest());
      case PROOF_NOT_SET ->
          throw new IllegalArgumentException(
              "the credential is empty; set a certificate, a password or a token");
    };
  }

  /** A subject that cannot be read would never match. */
  private static String readable(String name) {
    if (SubjectName.isSubject(name)) {
      var unused = SubjectName.readingsOf(name);
    }
    return name;
  }

  /** Everything without secrets. */
  public static ListAccessResponse.Builder list(Policy policy, List<Holding> holdings) {
    ListAccessResponse.Builder list =
        ListAccessResponse.newBuilder().setEnforced(policy.isEnforced());
    policy.roles().forEach(role -> list.addRoles(wire(role)));
    policy.principals().forEach(principal -> list.addPrincipals(wire(principal)));
    for (Holding each : holdings) {
      list.addHoldings(
          AccessHolding.newBuilder()
              .setPrincipal(each.principal())
              .setSessions(each.sessions())
              .setAnswers(each.answers())
              .setAnswerBytes(each.answerBytes())
              .setLeases(each.leases())
              .setPlaceBytes(each.placeBytes()));
    }
    return list;
  }

  public static AccessRole.Builder wire(Role role) {
    AccessRole.Builder wire = AccessRole.newBuilder().setName(role.name());
    for (Rule rule : role.rules()) {
      AccessRule.Builder each = AccessRule.newBuilder();
      rule.verbs().forEach(verb -> each.addVerbs(verb.word()));
      Interval keys = rule.keys();
      Interval fences = rule.fences();
      if (keys != null) {
        each.setKeys(wire(keys));
      }
      if (fences != null) {
        each.setFences(wire(fences));
      }
      wire.addRules(each);
    }
    return wire;
  }

  private static AccessRange.Builder wire(Interval interval) {
    AccessRange.Builder wire =
        AccessRange.newBuilder().setFrom(ByteString.copyFrom(interval.from()));
    byte[] toExclusive = interval.toExclusive();
    return toExclusive == null ? wire : wire.setTo(ByteString.copyFrom(toExclusive));
  }

  private static AccessPrincipal.Builder wire(Principal principal) {
    AccessPrincipal.Builder wire =
        AccessPrincipal.newBuilder().setName(principal.name()).addAllRoles(principal.roles());
    for (Credential credential : principal.credentials()) {
      AccessCredential.Builder each = AccessCredential.newBuilder().setId(credential.id());
      switch (credential) {
        case Credential.Certificate(_, var name) -> each.setCertificate(name);
        case Credential.Hashed _ -> each.setPassword(PasswordHash.getDefaultInstance());
        case Credential.Token _ -> each.setTokenDigest("");
      }
      wire.addCredentials(each);
    }
    return wire;
  }

  /** Who the caller is. */
  public static WhoResponse.Builder who(Policy policy, Caller caller) {
    WhoResponse.Builder who =
        WhoResponse.newBuilder().setPrincipal(caller.owner()).setEnforced(policy.isEnforced());
    @Nullable Principal principal = policy.principal(caller.owner());
    return principal == null ? who : who.addAllRoles(principal.roles());
  }
}
