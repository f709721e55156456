package dev.palisade.cli.members;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.base.Steps;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.ChangeRefusedException;
import dev.palisade.client.MembershipChange;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the members of the cluster. */
@Command(
    name = "member",
    description = {
      "Show and change the members of the cluster.",
      "",
      "A new node starts as a learner: it receives the log but does not vote. When it has caught"
          + " up, promote it to a voter. The id of a removed node cannot be used again.",
      "",
      "  palisade member add 4=10.0.0.4:7001,10.0.0.4:7002",
      "  palisade member promote 4",
      "  palisade member remove 1"
    })
public final class MemberCommand extends ParentCommand {
  private static final Duration CATCH_UP = Duration.ofMinutes(10);

  private final GlobalOptions options;

  /** With the options of all commands. */
  public MemberCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(name = "list", description = "Show the members as the leader knows them.")
  void list() throws InterruptedException {
    try (Members members = new Members(options)) {
      NodeStatus leader = members.leader();
      options.show(() -> json(leader), () -> table(leader).toString());
    }
  }

  @Command(
      name = "add",
      description = {
        "Add a node as a learner.",
        "",
        "Start the node before or after this command, with --join=true, and with itself and some"
            + " members in --members."
      })
  void add(
      @Parameters(
              paramLabel = "ID=PEER,CLIENT",
              index = "0",
              description =
                  "An id that was never used, and HOST:PORT for peers and for clients. For a node with a name, only its peer URL; start it afterwards.")
          String node,
      @Parameters(index = "1..*", paramLabel = "MORE", description = "Further nodes.")
          @Nullable List<String> more,
      @Option(
              names = "--voter",
              description = "With peer URLs: the leader promotes each node when it has caught up.")
          boolean asVoters)
      throws InterruptedException {
    List<String> nodes = all(node, more);
    if (asVoters && !nodes.stream().allMatch(MemberCommand::isUrl)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--voter needs peer URLs, such as https://d:7001; promote a node with an id by 'member promote'");
    }
    List<MembershipChange> changes =
        nodes.stream()
            .map(each -> asVoters ? MembershipChange.addVoterByUrl(each) : adding(each))
            .toList();
    try (Members members = new Members(options)) {
      List<NodeStatus.Member> all = members.change(changes.getFirst());
      Steps steps = new Steps();
      for (int i = 1; i < changes.size(); i++) {
        steps.took(nodes.get(i - 1) + " was added");
        try {
          all = members.change(changes.get(i));
        } catch (PalisadeException | CommandFailed failure) {
          throw steps.failed(failure, "see 'palisade member list', and add the others");
        }
      }
      show(all);
    }
  }

  @Command(name = "promote", description = "Make a learner a voter, as soon as it has caught up.")
  void promote(
      @Parameters(paramLabel = "NODE", description = "Id of the learner.") int node,
      @Option(names = "--no-wait", description = "Fail at once if it has not caught up.")
          boolean atOnce,
      @Mixin Force force)
      throws InterruptedException {
    MembershipChange change = force.apply(MembershipChange.none().promote(positive(node)));
    try (Members members = new Members(options)) {
      Duration patience = atOnce ? Duration.ZERO : CATCH_UP;
      show(members.promote(change, node, patience, options::progress));
    }
  }

  @Command(
      name = "remove",
      description = "Remove a member permanently. The node then stops by itself.")
  void remove(
      @Parameters(paramLabel = "NODE", index = "0", description = "Id or name of the member.")
          String first,
      @Parameters(index = "1..*", paramLabel = "MORE", description = "Further members.")
          @Nullable List<String> more,
      @Mixin Force force)
      throws InterruptedException {
    MembershipChange change = MembershipChange.none();
    for (String node : all(first, more)) {
      for (int id : idsOf(node)) {
        change = change.remove(id);
      }
    }
    change(force.apply(change));
  }

  private static List<String> all(String first, @Nullable List<String> more) {
    return Stream.concat(Stream.of(first), Stream.ofNullable(more).flatMap(List::stream)).toList();
  }

  /** While a member is replaced, two ids have its name. */
  private List<Integer> idsOf(String node) throws InterruptedException {
    if (node.matches("[-+]?[0-9]+")) {
      return List.of(positive(Integer.parseInt(node)));
    }
    try (Members members = new Members(options)) {
      NodeStatus leader = members.leader();
      List<NodeStatus.Member> named =
          leader.members().stream()
              .filter(each -> leader.nameOf(each.node()).filter(node::equals).isPresent())
              .toList();
      if (named.stream().map(NodeStatus.Member::peerEndpoint).distinct().count() != 1) {
        throw new CommandFailed(
            ExitCode.USAGE,
            "%d members have the name '%s'; give an id of 'palisade member list'"
                .formatted(named.size(), node));
      }
      return named.stream().map(NodeStatus.Member::node).toList();
    }
  }

  @Command(
      name = "evict",
      description = {
        "Remove a member that may hang, and use the fence command to stop it reliably.",
        "",
        "The leader calls the program of its setting fence-command once. Without this setting, the"
            + " node is only removed."
      })
  void evict(
      @Parameters(paramLabel = "NODE", description = "Id of the member.") int node,
      @Option(
              names = "--reason",
              paramLabel = "TEXT",
              defaultValue = "an operator evicted it",
              description = "Why, for the fence command and for the log.")
          String reason,
      @Mixin Force force)
      throws InterruptedException {
    try (Members members = new Members(options)) {
      members.requireMember(positive(node));
      String state = members.evict(node, reason, force.apply(MembershipChange.none()));
      options.show(
          () -> Json.object().put("node", node).put("fence_command", state),
          () -> "node %d evicted; the fence command %s\n".formatted(node, state));
    }
  }

  @Command(
      name = "replace",
      description = {
        "Replace a member by a new node.",
        "",
        "Adds the new node as a learner, waits until it has caught up, and then swaps the two in"
            + " one step, so that the number of voters never drops. If the new node is a learner"
            + " already, the command goes on from there."
      })
  void replace(
      @Parameters(paramLabel = "OLD", description = "Id of the member that leaves.") int old,
      @Parameters(paramLabel = "ID=PEER,CLIENT", description = "The new node, as for 'member add'.")
          String node,
      @Mixin Force force)
      throws InterruptedException {
    MembershipChange add = adding(node);

    try (Members members = new Members(options)) {
      members.requireMember(positive(old));
      Steps steps = new Steps();
      List<NodeStatus.Member> all = members.leader().members();
      boolean isNew = learnerAmong(all, node).isEmpty();
      if (isNew) {
        all = members.change(add);
      }
      int id = isUrl(node) ? learnerAmong(all, node).orElseThrow() : id(node);
      if (isNew) {
        steps.took("node " + id + " was added as a learner");
      }
      try {
        show(swap(members, force.apply(MembershipChange.none().remove(old)), id, node));
      } catch (PalisadeException | CommandFailed failure) {
        throw steps.failed(failure, "see 'palisade member list', and repeat the command to go on");
      }
    }
  }

  /** With replace-lost-members, the new node takes another id while a member does not answer. */
  private List<NodeStatus.Member> swap(
      Members members, MembershipChange removal, int learner, String node)
      throws InterruptedException {
    try {
      return members.promote(removal.promote(learner), learner, CATCH_UP, options::progress);
    } catch (ChangeRefusedException refused) {
      int successor = learnerAmong(members.leader().members(), node).orElse(learner);
      if (successor == learner) {
        throw refused;
      }
      return swap(members, removal, successor, node);
    }
  }

  @Command(name = "transfer", description = "Hand leadership to another voter.")
  void transfer(
      @Parameters(
              paramLabel = "NODE",
              arity = "0..1",
              defaultValue = "0",
              description = "Id of the voter (default: the one that has caught up the furthest).")
          int node,
      @Option(
              names = "--from",
              paramLabel = "NODE",
              description = "Do nothing unless this node leads. Use this before you stop it.")
          @Nullable Integer from)
      throws InterruptedException {
    try (Members members = new Members(options)) {
      int leader = from == null ? members.transfer(node) : members.transferFrom(from, node);
      options.show(() -> Json.object().put("leader", leader), () -> "node " + leader + " leads\n");
    }
  }

  private void change(MembershipChange change) throws InterruptedException {
    try (Members members = new Members(options)) {
      show(members.change(change));
    }
  }

  private void show(List<NodeStatus.Member> members) {
    List<Json> json = new ArrayList<>();
    Table table = new Table("NODE", "VOTES", "PEERS", "CLIENTS");
    for (NodeStatus.Member member : members) {
      json.add(json(member));
      table.row(
          member.node(),
          member.voter() ? "yes" : "learner",
          member.peerEndpoint(),
          clientsOf(member));
    }
    options.show(() -> Json.object().put("members", json), table::toString);
  }

  private static Table table(NodeStatus leader) {
    Table table = new Table("NODE", "VOTES", "ROLE", "BEHIND", "PEERS", "CLIENTS", "NAME");
    for (NodeStatus.Member member : leader.members()) {
      boolean leads = member.node() == leader.node();
      table.row(
          member.node(),
          member.voter() ? "yes" : "learner",
          leads ? "leader" : "follower",
          leads ? "-" : behind(leader, member.node()),
          member.peerEndpoint(),
          clientsOf(member),
          leader.nameOf(member.node()).orElse(""));
    }
    return table.withoutEmptyLastColumn();
  }

  /** A member that was added by its peer URL has no address for clients until it runs. */
  private static String clientsOf(NodeStatus.Member member) {
    return member.clientEndpoint().isEmpty() ? "-" : member.clientEndpoint();
  }

  private static String behind(NodeStatus leader, int node) {
    return leader.peers().stream()
        .filter(peer -> peer.node() == node)
        .map(
            peer ->
                peer.state().equals("snapshotting")
                    ? Members.fetching(leader, node)
                    : String.format(Locale.ROOT, "%,d", leader.lastIndex() - peer.matchIndex()))
        .findFirst()
        .orElse("?");
  }

  private static Json json(NodeStatus leader) {
    List<Json> members = new ArrayList<>();
    for (NodeStatus.Member member : leader.members()) {
      Json json = json(member);
      leader.nameOf(member.node()).ifPresent(name -> json.put("name", name));
      members.add(json);
    }
    return Json.object()
        .put("leader", leader.node())
        .put("term", leader.term())
        .put("changing", leader.joint())
        .put("members", members)
        .put("retired", leader.retired());
  }

  private static Json json(NodeStatus.Member member) {
    return Json.object()
        .put("node", member.node())
        .put("voter", member.voter())
        .put("peer_endpoint", member.peerEndpoint())
        .put("client_endpoint", member.clientEndpoint());
  }

  private static OptionalInt learnerAmong(List<NodeStatus.Member> all, String node) {
    return all.stream()
        .filter(each -> isLearner(each, node))
        .mapToInt(NodeStatus.Member::node)
        .findFirst();
  }

  /** Whether this member is a learner with the id and the addresses that the user gave. */
  private static boolean isLearner(NodeStatus.Member member, String node) {
    if (isUrl(node)) {
      return !member.voter() && node.endsWith("://" + member.peerEndpoint());
    }
    return !member.voter()
        && node.equals(member.node() + "=" + member.peerEndpoint() + "," + member.clientEndpoint());
  }

  private static boolean isUrl(String node) {
    return node.startsWith("http://") || node.startsWith("https://");
  }

  private static MembershipChange adding(String node) {
    if (isUrl(node)) {
      return MembershipChange.addByUrl(node);
    }
    String[] endpoints = node.substring(node.indexOf('=') + 1).split(",", -1);
    if (endpoints.length != 2) {
      throw notOfTheForm(node);
    }
    return MembershipChange.none().add(id(node), endpoints[0], endpoints[1]);
  }

  private static int positive(int node) {
    if (node < 1) {
      throw new CommandFailed(ExitCode.USAGE, "invalid node " + node + "; ids are positive");
    }
    return node;
  }

  private static int id(String node) {
    int equals = node.indexOf('=');
    if (equals < 1 || !node.substring(0, equals).matches("[0-9]{1,9}")) {
      throw notOfTheForm(node);
    }
    return Integer.parseInt(node.substring(0, equals));
  }

  private static CommandFailed notOfTheForm(String node) {
    return new CommandFailed(
        ExitCode.USAGE,
        "invalid node '"
            + node
            + "'; expected ID=PEER_HOST:PORT,CLIENT_HOST:PORT, for example"
            + " 4=10.0.0.4:7001,10.0.0.4:7002");
  }
}
