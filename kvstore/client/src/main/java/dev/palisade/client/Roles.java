package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.PasswordHash;
import dev.palisade.proto.kv.PrincipalCredential;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Who may do what. Everybody may do everything until {@link #enforce}. The changes need the verb
 * {@code admin} from then on. Thread-safe. Calls end in the same ways as those of {@link
 * PalisadeClient}.
 */
public final class Roles {
  private static final int ITERATIONS = 210_000;
  private static final int HASH_BITS = 512;

  private final Calls calls;
  private final SecureRandom random = new SecureRandom();

  Roles(Calls calls) {
    this.calls = calls;
  }

  /** All roles and principals, without secrets. */
  public RoleList list() {
    return calls.await(RoleRequests.list());
  }

  /** This client as the cluster sees it; its name is empty if it is not a principal. */
  public Principal whoAmI() {
    return calls.await(RoleRequests.who());
  }

  /** What each principal holds of the limits that all share, by name. */
  public List<Holding> holdings() {
    return calls.await(RoleRequests.holdings());
  }

  /**
   * Ends the sessions of a principal, also a dropped one, and revokes up to 1,024 of its leases.
   * Their locks pass on at once, while their holders may still believe that they have them.
   *
   * @return how many leases it still has; call this again until that is 0
   */
  public long endHoldings(String principal) {
    return calls.await(RoleRequests.endHoldings(principal));
  }

  /** Defines a role, or replaces it. */
  public void put(Role role) {
    change(ChangeAccessRequest.newBuilder().setPutRole(RoleRequests.wire(role)));
  }

  /** Takes a role from all principals, and drops it. */
  public void drop(String role) {
    change(ChangeAccessRequest.newBuilder().setDropRole(role));
  }

  /** Adds a principal, or replaces its roles. */
  public void putPrincipal(String name, List<String> roles) {
    change(
        ChangeAccessRequest.newBuilder()
            .setPutPrincipal(AccessPrincipal.newBuilder().setName(name).addAllRoles(roles)));
  }

  /** Drops a principal: its sessions and watches end within a second, and its leases run out. */
  public void dropPrincipal(String name) {
    change(ChangeAccessRequest.newBuilder().setDropPrincipal(name));
  }

  /**
   * Recognizes a principal by its certificate.
   *
   * @param name that of a client of this cluster, as in {@code palisade certs client NAME}, or the
   *     whole subject of another certificate, as in RFC 2253
   * @return the id of the credential
   */
  public long addCertificate(String principal, String name) {
    return add(principal, AccessCredential.newBuilder().setCertificate(name));
  }

  /**
   * Sets the password of a principal. The cluster gets only its hash. Computing the hash takes a
   * good part of a second.
   *
   * @return the id of the credential
   */
  public long setPassword(String principal, char[] password) {
    byte[] salt = new byte[16];
    random.nextBytes(salt);
    PBEKeySpec spec = new PBEKeySpec(password, salt, ITERATIONS, HASH_BITS);
    byte[] hash;
    try {
      hash = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(spec).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no PBKDF2 with HMAC-SHA512", e);
    } finally {
      spec.clearPassword();
    }
    return add(
        principal,
        AccessCredential.newBuilder()
            .setPassword(
                PasswordHash.newBuilder()
                    .setIterations(ITERATIONS)
                    .setSalt(ByteString.copyFrom(salt))
                    .setHash(ByteString.copyFrom(hash))));
  }

  /** Adds a token to a principal, and returns it. Store it: the cluster keeps only its hash. */
  public String addToken(String principal) {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    String token = "palisade_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    add(principal, AccessCredential.newBuilder().setTokenDigest(sha256(token)));
    return token;
  }

  private static String sha256(String token) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Revokes a credential: what relies on it ends within a second. */
  public void revoke(String principal, long credential) {
    change(
        ChangeAccessRequest.newBuilder()
            .setDropCredential(
                PrincipalCredential.newBuilder()
                    .setPrincipal(principal)
                    .setCredential(AccessCredential.newBuilder().setId(credential))));
  }

  /**
   * Turns roles on or off: whether each call must be allowed by a role.
   *
   * @throws InvalidRequestException if this client could not undo the change
   */
  public void enforce(boolean enforced) {
    change(ChangeAccessRequest.newBuilder().setEnforce(enforced));
  }

  private long add(String principal, AccessCredential.Builder credential) {
    return change(
        ChangeAccessRequest.newBuilder()
            .setAddCredential(
                PrincipalCredential.newBuilder()
                    .setPrincipal(principal)
                    .setCredential(credential)));
  }

  private long change(ChangeAccessRequest.Builder change) {
    return calls.await(RoleRequests.change(change.build()));
  }
}
