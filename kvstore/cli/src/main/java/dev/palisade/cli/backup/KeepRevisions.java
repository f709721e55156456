package dev.palisade.cli.backup;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.kv.state.store.Continuation;
import picocli.CommandLine.Option;

/**
 * The option that makes a new cluster continue the revisions, tokens and sessions of the old one.
 */
final class KeepRevisions {
  @Option(
      names = "--keep-revisions",
      description = {
        "Continue exactly where the data ends, and keep its tokens and sessions. DANGEROUS if the"
            + " old cluster has changed anything since: the new one may issue the same tokens,"
            + " revisions and session ids to other clients. Use it for all nodes of the new cluster"
            + " or for none."
      })
  private boolean kept;

  Continuation continuation() {
    return kept ? Continuation.SAME_EPOCH : Continuation.NEW_EPOCH;
  }

  boolean isKept() {
    return kept;
  }

  /** Prints the risk, if the user chose this. */
  void warn(GlobalOptions options) {
    if (kept) {
      options
          .environment()
          .err()
          .println(
              "warning: --keep-revisions: the new cluster may reuse tokens, revisions and session"
                  + " ids that the old one issued after this data was written, and would then"
                  + " accept writes of their old holders; use the option for all nodes or for"
                  + " none");
    }
  }
}
