package dev.palisade.kv.access;

/** The caller of an operation, as the log entry records it. */
public sealed interface Caller {
  Caller NODE = new Node();
  Caller STRANGER = new Anonymous();

  /** The leader itself. Its periodic work needs no role. */
  record Node() implements Caller {
    @Override
    public String owner() {
      return "";
    }
  }

  /** A client that has not proved to be a principal. */
  record Anonymous() implements Caller {
    @Override
    public String owner() {
      return "";
    }
  }

  /**
   * A principal.
   *
   * @param credential the id of the credential that it used; once that is revoked, the caller is a
   *     stranger. 0 for a node, and for the common name of a certificate
   */
  record Known(String principal, long credential) implements Caller {
    @Override
    public String owner() {
      return principal;
    }
  }

  /** The principal that owns what the caller creates; empty if everybody may use it. */
  String owner();
}
