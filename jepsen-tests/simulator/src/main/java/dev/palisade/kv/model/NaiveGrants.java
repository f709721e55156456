package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import dev.palisade.kv.state.command.Outcome.Invalid;
import dev.palisade.kv.state.command.Protector;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** The commands of fences and protected prefixes of {@link NaiveModel}. */
final class NaiveGrants {
  /** How much a protected prefix counts in addition to its bytes and those of its fence's name. */
  private static final int PROTECTION_BYTES = 128;

  private final Bounds bounds;
  private final NaiveFences fences;
  private final NaiveLocks.Revisions revisions;

  NaiveGrants(Bounds bounds, NaiveFences fences, NaiveLocks.Revisions revisions) {
    this.bounds = bounds;
    this.fences = fences;
    this.revisions = revisions;
  }

  private static void refuseIf(boolean condition) {
    if (condition) {
      throw new NaiveFences.RefusedException(new Invalid(""));
    }
  }

  Outcome grant(Command.Grant grant) {
    FenceState before = fences.states.get(grant.fence());
    fences.requireRoomAtOnce(grant.fence());
    refuseIf(before != null && before.kind() == FenceKind.EXTERNAL);
    if (grant.onlyIfFree() && before != null && fences.isLive(grant.fence())) {
      throw new NaiveFences.RefusedException(
          new Fenced(Reason.HELD, 0, fences.locks.withLiveHolder(before)));
    }
    if (!grant.force()) {
      requireNoHolder(grant.fence());
    }
    Guard parent = grant.parent();
    if (parent != null) {
      fences.checkGuards(List.of(parent));
      refuseIf(!fences.locks.waiters(grant.fence()).isEmpty());
      List<FenceState> above = fences.withParents(parent);
      refuseIf(above.stream().anyMatch(each -> each.kind() == FenceKind.EXTERNAL));
      refuseIf(above.size() > Limits.PARENTS);
      refuseIf(above.stream().anyMatch(each -> each.fence().equals(grant.fence())));
    }
    fences.makeRoom(grant.fence());
    fences.locks.all().removeAll(fences.locks.holders(grant.fence()));
    long token = revisions.next();
    fences.mint(
        new FenceState(
            grant.fence(),
            FenceKind.MINTED,
            token,
            grant.holder(),
            revisions.hlc(),
            false,
            parent));
    return new Outcome.Granted(token, revisions.hlc(), before);
  }

  /** Refuses a plain grant of a lock that is held. */
  void requireNoHolder(String fence) {
    FenceState state = fences.states.get(fence);
    if (fences.isStrict && state != null && !fences.locks.holders(fence).isEmpty()) {
      throw new NaiveFences.RefusedException(
          new Fenced(Reason.HELD, 0, fences.locks.withLiveHolder(state)));
    }
  }

  Outcome declare(String fence, long mark, long revision) {
    FenceState before = fences.states.get(fence);
    fences.requireRoomAtOnce(fence);
    fences.makeRoom(fence);
    refuseIf(before != null && before.kind() == FenceKind.MINTED);
    refuseIf(before != null && mark < before.currentToken());
    if (before == null || mark > before.currentToken()) {
      fences.setMark(fence, mark, revisions.hlc());
      return new Outcome.ExternalDeclared(revisions.next());
    }
    return new Outcome.ExternalDeclared(revision);
  }

  Outcome delete(String fence, boolean evenIfLive, long revision) {
    FenceState state = fences.states.get(fence);
    if (state == null) {
      return new Outcome.FenceDeleted(false, revision);
    }
    refuseIf(fences.protections.containsValue(fence));
    refuseIf(!fences.locks.holders(fence).isEmpty() || !fences.locks.waiters(fence).isEmpty());
    refuseIf(!evenIfLive && state.kind() == FenceKind.EXTERNAL);
    if (!evenIfLive && fences.isLive(fence)) {
      return new Fenced(Reason.HELD, 0, state);
    }
    fences.forget(fence);
    return new Outcome.FenceDeleted(true, revisions.next());
  }

  Outcome protect(byte[] prefix, String fence, long revision) {
    refuseIf(!fences.states.containsKey(fence));
    String before = fences.protections.get(prefix);
    refuseIf(before != null && !before.equals(fence));
    if (before != null) {
      return new Outcome.Protected(revision);
    }
    refuseIf(fences.lockedPrefixes.containsKey(prefix));
    requireRoom(bytesOf(prefix, fence));
    fences.protections.put(prefix, fence);
    return new Outcome.Protected(revisions.next());
  }

  Outcome protectByLock(byte[] prefix, LockKeys lock, long revision) {
    refuseIf(fences.protections.containsKey(prefix));
    LockKeys before = fences.lockedPrefixes.get(prefix);
    if (before != null) {
      refuseIf(!Arrays.equals(before.key(), lock.key()));
      if (before.requiresRevision() || !lock.requiresRevision()) {
        return new Outcome.Protected(revision);
      }
    } else {
      requireRoom(bytesOf(prefix, lock));
    }
    fences.lockedPrefixes.put(prefix, lock);
    return new Outcome.Protected(revisions.next());
  }

  /** An unprotect and a protect, of which both or none happen. */
  Outcome replace(byte[] prefix, Protector by, List<Guard> guards, long revision) {
    fences.checkGuards(guards);
    refuseIf(by instanceof Protector.Fence(var name) && !fences.states.containsKey(name));
    String fence = fences.protections.get(prefix);
    LockKeys lock = fences.lockedPrefixes.get(prefix);
    if ((by instanceof Protector.Fence(var name) && name.equals(fence))
        || (by instanceof LockKeys next && lock != null && Arrays.equals(next.key(), lock.key()))) {
      return new Outcome.Protected(revision);
    }
    requireRightToEnd(prefix, guards);
    fences.protections.remove(prefix);
    fences.lockedPrefixes.remove(prefix);
    try {
      Outcome outcome =
          switch (by) {
            case Protector.Fence(var name) -> protect(prefix, name, revision);
            case LockKeys next -> protectByLock(prefix, new LockKeys(next.key(), true), revision);
          };
      fences.raiseMarks(guards, revisions.hlc());
      return outcome;
    } catch (NaiveFences.RefusedException noRoom) {
      fences.protections.compute(prefix, (_, _) -> fence);
      fences.lockedPrefixes.compute(prefix, (_, _) -> lock);
      throw noRoom;
    }
  }

  private void requireRightToEnd(byte[] prefix, List<Guard> guards) {
    String fence = fences.protections.get(prefix);
    if (fence != null && fences.isLive(fence) && !fences.proves(fence, guards)) {
      throw new NaiveFences.RefusedException(new Outcome.Unguarded(prefix, prefix, fence));
    }
  }

  private void requireRoom(long addedBytes) {
    fences.noRoomIf(fences.protections.size() + fences.lockedPrefixes.size() >= bounds.fences());
    long bytes = addedBytes;
    for (var protection : fences.protections.entrySet()) {
      bytes += bytesOf(protection.getKey(), protection.getValue());
    }
    for (var protection : fences.lockedPrefixes.entrySet()) {
      bytes += bytesOf(protection.getKey(), protection.getValue());
    }
    fences.noRoomIf(bytes > bounds.protectionBytes());
  }

  private static long bytesOf(byte[] prefix, String fence) {
    return prefix.length + fence.getBytes(StandardCharsets.UTF_8).length + PROTECTION_BYTES;
  }

  private static long bytesOf(byte[] prefix, LockKeys lock) {
    return prefix.length + 1L + lock.key().length + PROTECTION_BYTES;
  }

  Outcome unprotect(byte[] prefix, List<Guard> guards) {
    fences.checkGuards(guards);
    String fence = fences.protections.get(prefix);
    refuseIf(fence == null && fences.lockedPrefixes.remove(prefix) == null);
    requireRightToEnd(prefix, guards);
    fences.protections.remove(prefix);
    fences.raiseMarks(guards, revisions.hlc());
    return new Outcome.Unprotected(revisions.next());
  }

  Outcome noteRefusals(List<Guard> tokens) {
    int count = 0;
    for (Guard token : tokens) {
      Fenced refusal = fences.refusalOf(token);
      if (refusal != null) {
        fences.past.refused(refusal, revisions.hlc());
        count++;
      }
    }
    return new Outcome.RefusalsNoted(count);
  }
}
