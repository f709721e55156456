package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.ListAccessRequest;
import dev.palisade.proto.kv.ListAccessResponse;
import dev.palisade.proto.kv.Operation;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All roles and principals at one moment. */
record Listing(ListAccessResponse all) {
  /** Reads them; the call ends unless its caller is an administrator. */
  static void read(EtcdCall<?> call, Consumer<Listing> then) {
    call.run(
        Operation.newBuilder().setListAccess(ListAccessRequest.getDefaultInstance()),
        result -> then.accept(new Listing(result.getListAccess())));
  }

  boolean isEnforced() {
    return all.getEnforced();
  }

  @Nullable AccessPrincipal user(String name) {
    return all.getPrincipalsList().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElse(null);
  }

  @Nullable AccessRole role(String name) {
    return all.getRolesList().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElse(null);
  }
}
