package dev.palisade.sim.oracle;

/** The properties that must be true in every run. All are checked during the whole run. */
public enum Oracle {
  ELECTION_SAFETY("a term has at most one leader"),
  LEADER_COMPLETENESS("a leader has every entry that any replica has applied"),
  LOG_MATCHING(
      "entries with the same id have the same bytes and follow the same entry on every replica"),
  STATE_MACHINE_SAFETY("no two replicas apply different entries at the same index"),
  DURABLE_PROMISES("after a restart a replica knows every vote and entry that it reported"),
  FOUNDING("founders with the same data, members and token form one new cluster, and no others"),
  EMPTY_START("a node that lost its disk takes no part again, and no other node is refused"),
  OLD_COPY(
      "a replica serves nothing once a leader has shown that its folder went back, until it has caught up; no other replica doubts its log"),
  KEPT_HISTORY(
      "a replica keeps the committed entries that the others have lost, and serves nothing"),
  EQUAL_STATE("replicas that applied the same entries have the same outcomes and the same hash"),
  STATE_MODEL("outcomes and reads agree with a simple model of the commands"),
  REVISION_ORDER("revisions rise by one with each change, and otherwise only at a gap"),
  TIMESTAMP_ORDER("timestamps rise along the log, and those of one proposer across its restarts"),
  CLOCK_BOUND("no remote timestamp and no single wrong clock moves timestamps beyond their limit"),
  REVISION_JUMP(
      "a restore starts above all earlier clusters, and jumps as far as its backup needs"),
  FENCE_TOKENS("the tokens of a fence rise strictly"),
  FENCED_WRITES(
      "no write with a stale, unminted or missing token is applied, and no other refused"),
  OWNERSHIP(
      "a protected key changes only by an entry that proves live ownership, or with the end of its lease; a call with a stale token is refused"),
  ONE_STEP("all effects of a call are those of one entry"),
  LOCK_KEPT(
      "a client of etcd keeps its place, and the lock that it was given, until it unlocks or its lease ends"),
  ONE_NAME(
      "a native lock and the etcd lock of its name exclude each other, tokens rise across both, and neither starves"),
  KEEP_ALIVES("renewals are answered in order, and say that a lease is gone only if it is"),
  EXACTLY_ONCE("a command takes effect at most once, and its repeats get the first answer"),
  CERTAIN_REFUSAL("a command that a client saw refused is never applied"),
  LIVE_SESSIONS("a client keeps its session until the session expires"),
  ACKNOWLEDGED_WRITES("every acknowledged write is in the log, with the answer that was given"),
  LINEARIZABILITY("reads and writes fit one order that agrees with real time"),
  BATCH_ORDER("the mutations of a batch take effect in their order"),
  ANY_NODE("a node redirects only a client that asks for it, and answers only what it has applied"),
  OWN_SETTINGS("only the node that a client calls judges the size of a request by its settings"),
  CALLERS_RIGHTS("a client's command is in the log under its name, whichever node it called"),
  SNAPSHOT_READS(
      "all reads at one timestamp have one answer, on every replica and under every leader"),
  WATCHES("a watch shows each revision that concerns it once, complete and in order"),
  VIEWS(
      "a view equals the store at its revision, keeps its limit, admits when it is behind, and catches up"),
  QUORUM_WRITES("every applied entry is durable on a majority of the voters"),
  READ_ROUNDS(
      "a replica that confirms a leader answers a request that this leader sent in this term"),
  MEMBERSHIP(
      "a removed node is not a member, and all members have the last configuration, which is the one that was asked for"),
  CONTACT("unless forced, a change of voters needs contact to majorities of old and new voters"),
  DAMAGE("a replica that cannot read a record of its log stops using that log"),
  QUARANTINE("a wrong state is found, and its replica serves nothing until it has a new one"),
  FEATURE_LEVEL("the log contains no entry that a member's program does not know"),
  LEASE_TIME("no lease ends before its time has passed since the last answered renewal was sent"),
  HOLDERS_KNOW("a holder relies on its lease no longer than the store keeps it"),
  MUTUAL_EXCLUSION("no two clients can rely on the same exclusive lock at the same time"),
  QUEUE_ORDER("a lock is granted in the order in which clients asked for it"),
  NO_LEFTOVERS("no lease and no place in a queue outlasts the work of its client"),
  OBSERVERS("observers of an election see leaders in order, and learn when nobody leads"),
  EVACUATION(
      "a leader that fails hands over at most once a minute, and never to a node that fails"),
  EVICTION(
      "a spare replaces only a voter that was silent for long enough, and one at a time; only a committed eviction stops a node"),
  ACCUSATION("a node does not accuse others of what its own pause caused"),
  CALM("busy processors and distance alone cause no election and no verdict"),
  ARCHIVE("the archive has one history, and restores every moment that the cluster reports"),
  TOKENS_NEVER_REPEAT(
      "no token or session id is given twice, and tokens pass those of every lost history"),
  ARCHIVED_TOKENS("no token is given twice while the archive shows a later past"),
  ROOM_FOR_ALL("a well-behaved client is never refused for what others left behind"),
  DRAINING("when the clients have gone, every count returns to where it began"),
  MEMORY("what calls keep alive, also after their deadline, fits the memory plan of their node"),
  CLEAN_REFUSAL("a refused call has changed nothing"),
  INVARIANTS("the replica's own invariants, of its state and of each step, hold"),
  PROGRESS("without faults, or with one that a majority survives, requests complete in time"),
  LEADER_STAYS(
      "while a majority can talk and write, however slowly, a leader is elected and stays"),
  CALL_ANSWERED("a call is answered within the syncs, round trips and work that it needs"),
  LEASE_LIVES("a lease that is renewed in time lives, and its holder learns that in time"),
  LOCK_PASSES("the lock of a dead holder passes on, whatever other clients do"),
  WATCH_GOES_ON("a watcher that keeps up is never ended, and gets every change"),
  WRITE_FITS("no write is refused for space while its bytes fit"),
  CLIENT_GETS_IN("a new client finds the leader, opens a session and writes"),
  GOODPUT("during an overload and soon after it, the cluster answers most of what it can in time"),
  STABILITY("a replica that a healthy majority does not need does not depose its leader");

  private final String sentence;

  Oracle(String sentence) {
    this.sentence = sentence;
  }

  /** The property in words. */
  public String sentence() {
    return sentence;
  }
}
