package dev.palisade.client;

import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.EndHoldingsRequest;
import dev.palisade.proto.kv.ListAccessRequest;
import dev.palisade.proto.kv.ListAccessResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WhoRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The requests about roles and principals. */
final class RoleRequests {
  private RoleRequests() {}

  static Request<Long> change(ChangeAccessRequest change) {
    return Request.mutation(
        Result.OutcomeCase.CHANGE_ACCESS,
        change,
        operation -> operation.setChangeAccess(change),
        result -> result.getChangeAccess().getCredential());
  }

  static Request<RoleList> list() {
    ListAccessRequest list = ListAccessRequest.getDefaultInstance();
    return Request.repeatable(
        Result.OutcomeCase.LIST_ACCESS,
        list,
        operation -> operation.setListAccess(list),
        result -> {
          ListAccessResponse found = result.getListAccess();
          return new RoleList(
              found.getEnforced(),
              found.getRolesList().stream().map(RoleRequests::role).collect(Collectors.toList()),
              found.getPrincipalsList().stream()
                  .map(RoleRequests::principal)
                  .collect(Collectors.toList()));
        });
  }

  static Request<List<Holding>> holdings() {
    ListAccessRequest list = ListAccessRequest.getDefaultInstance();
    return Request.repeatable(
        Result.OutcomeCase.LIST_ACCESS,
        list,
        operation -> operation.setListAccess(list),
        result ->
            result.getListAccess().getHoldingsList().stream()
                .map(
                    each ->
                        new Holding(
                            each.getPrincipal(),
                            each.getSessions(),
                            each.getAnswers(),
                            each.getAnswerBytes(),
                            each.getLeases(),
                            each.getPlaceBytes()))
                .collect(Collectors.toUnmodifiableList()));
  }

  static Request<Long> endHoldings(String principal) {
    EndHoldingsRequest end = EndHoldingsRequest.newBuilder().setPrincipal(principal).build();
    return Request.mutation(
        Result.OutcomeCase.END_HOLDINGS,
        end,
        operation -> operation.setEndHoldings(end),
        result -> result.getEndHoldings().getLeasesLeft());
  }

  static Request<Principal> who() {
    WhoRequest who = WhoRequest.getDefaultInstance();
    return Request.repeatable(
        Result.OutcomeCase.WHO,
        who,
        operation -> operation.setWho(who),
        result ->
            new Principal(
                result.getWho().getPrincipal(),
                List.copyOf(result.getWho().getRolesList()),
                List.of()));
  }

  static AccessRole wire(Role role) {
    AccessRole.Builder wire = AccessRole.newBuilder().setName(role.name());
    for (Role.Rule rule : role.rules()) {
      AccessRule.Builder each = AccessRule.newBuilder().addAllVerbs(rule.verbs());
      rule.keys().ifPresent(keys -> each.setKeys(wire(keys)));
      rule.fences().ifPresent(fences -> each.setFences(wire(fences)));
      wire.addRules(each);
    }
    return wire.build();
  }

  private static AccessRange wire(KeyRange range) {
    AccessRange.Builder wire = AccessRange.newBuilder().setFrom(range.from());
    range.endExclusive().ifPresent(wire::setTo);
    return wire.build();
  }

  private static Role role(AccessRole role) {
    return new Role(
        role.getName(),
        role.getRulesList().stream()
            .map(
                rule ->
                    new Role.Rule(
                        List.copyOf(rule.getVerbsList()),
                        rule.hasKeys() ? Optional.of(range(rule.getKeys())) : Optional.empty(),
                        rule.hasFences() ? Optional.of(range(rule.getFences())) : Optional.empty()))
            .collect(Collectors.toList()));
  }

  private static KeyRange range(AccessRange range) {
    return KeyRange.ofBounds(
        range.getFrom(), range.hasTo() ? Optional.of(range.getTo()) : Optional.empty());
  }

  private static Principal principal(AccessPrincipal principal) {
    return new Principal(
        principal.getName(),
        List.copyOf(principal.getRolesList()),
        principal.getCredentialsList().stream()
            .map(each -> new Principal.Credential(each.getId(), kindOf(each)))
            .collect(Collectors.toList()));
  }

  private static String kindOf(AccessCredential credential) {
    switch (credential.getProofCase()) {
      case CERTIFICATE:
        return "certificate " + credential.getCertificate();
      case PASSWORD:
        return "password";
      case TOKEN_DIGEST:
        return "token";
      default:
        return "of a later version";
    }
  }
}
