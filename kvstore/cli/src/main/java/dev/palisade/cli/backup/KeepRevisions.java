package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.kv.state.store.Continuation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that say how a new cluster continues the revisions, tokens and sessions of the old
 * one.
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

  @Option(
      names = "--revision-jump",
      paramLabel = "SIZE",
      description = {
        "small: revisions keep at most 14 digits, as clients in Lua need. large: they get 16 digits. By default, the jump is small if the data allows it. Choose large if an earlier restore of this cluster made a large jump, or tokens would fall. Give all nodes the same."
      })
  private @Nullable String jump;

  Continuation continuation() {
    if (jump == null) {
      return kept ? Continuation.KEPT_REVISIONS : Continuation.NEW_EPOCH;
    }
    if (kept) {
      throw new CommandFailed(ExitCode.USAGE, "give --keep-revisions or --revision-jump, not both");
    }
    return switch (jump) {
      case "small" -> Continuation.SMALL_JUMP;
      case "large" -> Continuation.LARGE_JUMP;
      default ->
          throw new CommandFailed(
              ExitCode.USAGE, "invalid --revision-jump '" + jump + "'; expected small or large");
    };
  }

  /** For data that has left Palisade in etcd's format, which holds no live tokens. */
  void requireJump() {
    if (kept) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "this data was in Palisade before, and --keep-revisions could issue its tokens again; leave that option out");
    }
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
