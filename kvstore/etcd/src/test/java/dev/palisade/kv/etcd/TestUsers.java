package dev.palisade.kv.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;

import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthRoleAddRequest;
import dev.palisade.proto.etcd.AuthRoleGrantPermissionRequest;
import dev.palisade.proto.etcd.AuthUserAddRequest;
import dev.palisade.proto.etcd.AuthUserGrantRoleRequest;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.UserAddOptions;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.PrincipalCredential;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes users and roles through etcd's API, as root. Hashing passwords is slow, so each user has a
 * long-lived token, which is its name.
 *
 * @param nativeChanges applies a change of the native API, as root
 */
public record TestUsers(Channel channel, Consumer<ChangeAccessRequest> nativeChanges) {
  public static final String OK = "OK";
  public static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";
  public static final String NO_NAME = "INVALID_ARGUMENT etcdserver: user name is empty";
  public static final String INVALID_TOKEN = "UNAUTHENTICATED etcdserver: invalid auth token";

  /** Calls with this token; null for none. */
  public static Channel as(@Nullable String token, Channel channel) {
    return token == null ? channel : withHeader("token", token, channel);
  }

  public static Channel withHeader(String name, String value, Channel channel) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  public static AuthGrpc.AuthBlockingStub auth(Channel channel) {
    return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);
  }

  /** {@link #OK}, or the code and the text of the error. */
  public static String outcomeOf(Runnable call) {
    try {
      call.run();
      return OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  public static Permission permission(Permission.Type type, String key, String rangeEnd) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(copyFromUtf8(key))
        .setRangeEnd(copyFromUtf8(rangeEnd))
        .build();
  }

  public AuthGrpc.AuthBlockingStub root() {
    return auth(as("root", channel));
  }

  /** Adds a user, with a role of the same name if it has permissions. */
  public void add(String name, Permission... permissions) {
    root()
        .userAdd(
            AuthUserAddRequest.newBuilder()
                .setName(name)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
    giveToken(name);
    if (permissions.length > 0) {
      root().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      grantRole(name, name);
    }
    for (Permission each : permissions) {
      grant(name, each);
    }
  }

  public void grant(String role, Permission permission) {
    root()
        .roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
  }

  public void grantRole(String user, String role) {
    root().userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  public void giveToken(String name) {
    AccessCredential.Builder token = AccessCredential.newBuilder().setTokenDigest(digestOf(name));
    nativeChanges.accept(
        ChangeAccessRequest.newBuilder()
            .setAddCredential(
                PrincipalCredential.newBuilder().setPrincipal(name).setCredential(token))
            .build());
  }

  static String digestOf(String token) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
