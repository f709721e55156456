package dev.palisade.kv.access;

/**
 * What a client has shown to prove who it is. Whether that is enough can change at any time: {@link
 * Policy#callerOf} decides it for each operation.
 */
public sealed interface Proof {
  Proof NOTHING = new Nothing();
  Proof WITHIN = new Within();

  /** It has shown nothing. */
  record Nothing() implements Proof {}

  /** The call comes from within the node. */
  record Within() implements Proof {}

  /**
   * The name in a certificate that was checked.
   *
   * @param commonName the principal that it stands for if no credential has its name; empty unless
   *     the node that checked it takes common names as users
   */
  record Certificate(String name, String commonName) implements Proof {
    public Certificate(String name) {
      this(name, "");
    }
  }

  /** The SHA-256 of a token, as 64 hexadecimal digits. */
  record Token(String digest) implements Proof {
    @Override
    public String toString() {
      return "token";
    }
  }

  /**
   * A node has put this key for a caller that waited for a lock and has gone. It identifies nobody,
   * and allows only the deletion of the key. No client can show it.
   */
  record WaiterKey(byte[] key) implements Proof {}

  /** A password that matches this credential of a principal. */
  record Password(String principal, long credential) implements Proof {}
}
