package dev.palisade.kv.edge.observe;

/**
 * Gets the calls that an operator may want to look at; a port. Any thread may call it; it must not
 * block.
 */
public interface CallObserver {
  /** For nodes that nobody observes. */
  CallObserver NONE = _ -> {};

  /**
   * An operation was admitted; says whether it is traced.
   *
   * @param traceParent of the client's span, as it was sent; empty for none
   * @return the traceparent of this node's span for the operation; empty if it is not traced
   */
  default String begin(String traceParent) {
    return "";
  }

  /** A call has ended, and is answered next. */
  void ended(EndedCall call);
}
