package dev.palisade.cli.watchdog;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The command and all that it has started. Where the watchdog adopts orphans, these are exactly its
 * descendants. Elsewhere they are the processes that were once seen among them, and theirs.
 */
final class Descendants {
  private final ProcessHandle witness;
  private final boolean isExact;
  private Set<ProcessHandle> known = Set.of();

  Descendants(ProcessHandle witness) {
    this.witness = witness;
    isExact = Libc.adoptOrphans();
  }

  /** Whether no process can get away. */
  boolean isExact() {
    return isExact;
  }

  /** Parents come before their children, so that none goes on when it sees a child end. */
  Set<ProcessHandle> find() {
    Set<ProcessHandle> found = new LinkedHashSet<>();
    ProcessHandle.current().descendants().forEach(found::add);
    for (ProcessHandle earlier : known) {
      if (earlier.isAlive() && found.add(earlier)) {
        earlier.descendants().forEach(found::add);
      }
    }
    found.remove(witness);
    known = found;
    return found;
  }

  /** Looks twice: one look misses a process that starts another and ends meanwhile. */
  boolean haveEnded() {
    boolean seemsEmpty = find().isEmpty();
    return seemsEmpty && find().isEmpty();
  }

  /** SIGTERM, and SIGCONT so that a stopped process can act on it. */
  void askToEnd() {
    Set<ProcessHandle> all = find();
    all.forEach(ProcessHandle::destroy);
    all.forEach(each -> PosixSignal.CONT.sendTo(each.pid()));
  }

  void kill() {
    find().forEach(ProcessHandle::destroyForcibly);
  }
}
