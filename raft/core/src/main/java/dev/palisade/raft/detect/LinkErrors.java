package dev.palisade.raft.detect;

/**
 * The connections to a peer that failed or could not be opened.
 *
 * @param count how many
 * @param cause of the last one
 */
public record LinkErrors(long count, Cause cause) {
  /** No connection failed. */
  public static final LinkErrors NONE = new LinkErrors(0, Cause.OTHER);

  /** Why a connection failed; later ones tell an operator more. On the wire: never reorder. */
  public enum Cause {
    /** It broke or timed out. */
    OTHER("it breaks or times out"),
    /** Nothing listens on the port. */
    REFUSED("the connection is refused"),
    /** The peer's host name has no address. */
    DNS("the DNS lookup fails"),
    /** One side did not accept the other's certificate. */
    TLS("the TLS handshake fails");

    private final String says;

    Cause(String says) {
      this.says = says;
    }

    /** A clause about the connection. */
    public String says() {
      return says;
    }
  }
}
