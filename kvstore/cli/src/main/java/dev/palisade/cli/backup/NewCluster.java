package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.kv.backup.recovery.NewNode;
import dev.palisade.kv.history.UndoCommand;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.RevisionJump;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The options of a command that describe a new cluster and the node to create. */
final class NewCluster {
  private static final String SMALL_JUMP =
      "the jump is small; if an earlier restore gave tokens of 16 digits, restore again with --revision-jump large";

  private final long clusterId;
  private final NodeId self;
  private final String membersText;
  private final Membership membership;
  private final Continuation continuation;

  /**
   * @param continuation how tokens, sessions and revisions continue; the same at every node
   * @throws CommandFailed if the members are invalid or do not include the node
   */
  NewCluster(long clusterId, int nodeId, String membersText, Continuation continuation) {
    if (clusterId < 1 || nodeId < 1) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--cluster-id and --node-id are positive, but are %d and %d"
              .formatted(clusterId, nodeId));
    }
    this.clusterId = clusterId;
    this.continuation = continuation;
    this.membersText = membersText;
    self = new NodeId(nodeId);
    membership = membership(membersText);
    if (!membership.isMember(self)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--node-id %d is not among the members %s".formatted(nodeId, membership.voters()));
    }
  }

  /** Reads the value of --members. */
  static Membership membership(String text) {
    List<NodeId> voters = new ArrayList<>();
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    for (MemberEndpoints member : MemberEndpoints.parseAll(text)) {
      voters.add(member.id());
      addresses.put(member.id(), member.address());
    }
    return Membership.ofVoters(voters).withAddresses(addresses);
  }

  /** What happens to tokens, sessions and revisions of the old cluster, as text for the user. */
  String fate(Path folder) throws IOException {
    RevisionJump jump = NewNode.jumpOf(folder);
    if (jump == null) {
      return "its revisions, tokens and session ids will continue those of the old cluster";
    }
    return "its revisions and tokens will start far above those of the old cluster, and it refuses"
        + " tokens and sessions of the old one; raise the marks of external fences yourself\n"
        + (jump == RevisionJump.SMALL
            ? SMALL_JUMP
            : "the jump is large, to 16 digits, which clients in Lua round; see --revision-jump");
  }

  /** A script that reads JSON does not see the {@link #fate}. */
  void warnOfSmallJump(Path folder, GlobalOptions options) throws IOException {
    if (options.wantsJson() && NewNode.jumpOf(folder) == RevisionJump.SMALL) {
      options.warn(SMALL_JUMP);
    }
  }

  int size() {
    return membership.voters().size();
  }

  /** The node itself. */
  NewNode node() {
    return new NewNode(clusterId, self, membership, continuation);
  }

  /** How a member that replaced etcd starts on this folder, as a line for the user. */
  static String startAsEtcd(Path folder) {
    return "a member of 'palisade etcd' keeps its command, flags and certificates, and only needs --data-dir %s%n"
        .formatted(UndoCommand.quoted(folder.toString()));
  }

  /** The command that starts the node. */
  String startLine(Path folder) {
    return "palisade server --node-id %d --cluster-id %d --data %s --members '%s' --expect-log true"
        .formatted(self.value(), clusterId, UndoCommand.quoted(folder.toString()), membersText);
  }
}
