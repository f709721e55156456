package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.keys.Revisions;
import dev.palisade.kv.state.lock.FenceRoom;
import dev.palisade.kv.state.lock.LockCommands;
import dev.palisade.kv.state.store.MembershipRow;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Executes the commands of fences and protected prefixes. Not thread-safe. */
final class FenceCommands {
  private final Fences fences;
  private final FenceRoom room;
  private final Protections protections;
  private final LockCommands lockCommands;
  private final Revisions revisions;
  private final MembershipRow membership;

  FenceCommands(
      Fences fences,
      FenceRoom room,
      Protections protections,
      LockCommands lockCommands,
      Revisions revisions,
      MembershipRow membership) {
    this.fences = fences;
    this.room = room;
    this.protections = protections;
    this.lockCommands = lockCommands;
    this.revisions = revisions;
    this.membership = membership;
  }

  /**
   * Whether one of these live tokens passes a protection by this fence. A reader's does not, since
   * other readers rely on the data. Holders of permits have agreed to work side by side.
   */
  boolean proves(String fence, List<Guard> tokens) {
    for (Guard token : tokens) {
      if (token.fence().equals(fence)
          && !(membership.rules().provesStrictly() && lockCommands.isOfReader(token))) {
        return true;
      }
    }
    return false;
  }

  Outcome grant(Command.Grant grant) {
    Refused refusal = admit(grant);
    return refusal != null ? refusal : mint(grant);
  }

  /** Why the grant is refused; otherwise it makes room for the fence, and returns null. */
  @Nullable Refused admit(Command.Grant grant) {
    FenceState before = fences.find(grant.fence());
    Refused full = room.refusalWithoutForgetting(grant.fence());
    if (full != null) {
      return full;
    }
    if (before != null && before.kind() == FenceKind.EXTERNAL) {
      return new Outcome.Invalid(
          "fence '" + grant.fence() + "' is external: its tokens are issued elsewhere");
    }
    if (before != null && yieldsToHolder(grant)) {
      return lockCommands.held(before);
    }
    Refused refusal = grant.parent() == null ? null : refusalOf(grant.fence(), grant.parent());
    return refusal != null ? refusal : room.make(grant.fence());
  }

  /** The holder of a lock relies on its lease, and does not expect to lose the lock sooner. */
  private boolean yieldsToHolder(Command.Grant grant) {
    return grant.onlyIfFree()
        ? fences.hasLiveToken(grant.fence())
        : membership.rules().protectsHeldLocks()
            && !grant.force()
            && lockCommands.isHeld(grant.fence());
  }

  Outcome.Granted mint(Command.Grant grant) {
    FenceState before = fences.find(grant.fence());
    lockCommands.takenAway(grant.fence());
    long token = revisions.next();
    fences.mint(grant.fence(), grant.holder(), token, revisions.hlc(), grant.parent());
    return new Outcome.Granted(token, revisions.hlc(), before);
  }

  /** Why this fence can have no token with this parent, or null if it can. */
  private @Nullable Refused refusalOf(String fence, Guard parent) {
    Refused refusal = fences.check(parent);
    if (refusal != null) {
      return refusal;
    }
    String why =
        lockCommands.isAwaited(fence)
            ? String.format(
                Locale.ROOT,
                "clients are waiting for lock '%s', and none of them would get it when the parent"
                    + " ends; use another name",
                fence)
            : fences.refusalOfParent(parent, fence);
    return why == null ? null : new Outcome.Invalid(why);
  }

  Outcome noteRefusals(List<Guard> tokens) {
    int count = 0;
    for (Guard token : tokens) {
      Fenced refusal = fences.check(token);
      if (refusal != null) {
        fences.refused(refusal);
        count++;
      }
    }
    return new Outcome.RefusalsNoted(count);
  }

  @Nullable Refused refusalOfRelease(Guard guard) {
    FenceState state = fences.find(guard.fence());
    if (state != null && state.kind() == FenceKind.EXTERNAL) {
      return new Outcome.Invalid(
          "fence '" + guard.fence() + "' is external: its tokens are released elsewhere");
    }
    return fences.check(guard);
  }

  Outcome release(Guard guard) {
    Refused refusal = refusalOfRelease(guard);
    if (refusal != null) {
      return refusal;
    }
    lockCommands.released(guard);
    fences.release(guard);
    long revision = revisions.next();
    lockCommands.passOn(guard.fence());
    return new Outcome.Released(revision, revisions.hlc());
  }

  Outcome declareExternal(String fence, long mark) {
    FenceState before = fences.find(fence);
    if (before == null) {
      Refused full = room.refusalWithoutForgetting(fence);
      full = full != null ? full : room.make(fence);
      if (full != null) {
        return full;
      }
    } else if (before.kind() == FenceKind.MINTED) {
      return new Outcome.Invalid(
          "fence '"
              + fence
              + "' is not external: this cluster issues its tokens; choose another name");
    } else if (mark < before.currentToken()) {
      return new Outcome.Invalid(
          "mark "
              + mark
              + " of fence '"
              + fence
              + "' is below its mark "
              + before.currentToken()
              + ", and marks only rise");
    } else if (mark == before.currentToken()) {
      return new Outcome.ExternalDeclared(revisions.newest());
    }
    fences.setMark(fence, mark, revisions.hlc());
    return new Outcome.ExternalDeclared(revisions.next());
  }

  Outcome delete(String fence, boolean evenIfLive) {
    FenceState state = fences.find(fence);
    if (state == null) {
      return new Outcome.FenceDeleted(false, revisions.newest());
    }
    byte[] prefix = protections.prefixOf(fence);
    if (prefix != null) {
      return new Outcome.Invalid(
          "fence '" + fence + "' protects prefix " + Keys.show(prefix) + "; unprotect it first");
    }
    if (lockCommands.hasPlaces(fence)) {
      return new Outcome.Invalid(
          "clients hold lock '" + fence + "' or wait for it; revoke their leases first");
    }
    if (!evenIfLive && state.kind() == FenceKind.EXTERNAL) {
      return new Outcome.Invalid(
          "fence '"
              + fence
              + "' is external: without its mark "
              + state.currentToken()
              + ", a new declaration could accept older tokens; force the deletion if you mean it");
    }
    if (!evenIfLive && fences.hasLiveToken(fence)) {
      return lockCommands.held(state);
    }
    lockCommands.takenAway(fence);
    fences.forget(fence);
    return new Outcome.FenceDeleted(true, revisions.next());
  }

  Outcome protect(byte[] prefix, Protector by) {
    Refused missing = refusalOfMissingFence(prefix, by);
    if (missing != null) {
      return missing;
    }
    Protector before = protections.protectorOf(prefix);
    if (before == null) {
      return set(prefix, by, List.of());
    }
    if (before instanceof LockKeys old && by instanceof LockKeys lock && isSame(old, lock)) {
      // A script that repeats its set-up must not weaken the protection.
      if (old.requiresRevision() || !lock.requiresRevision()) {
        return new Outcome.Protected(revisions.newest());
      }
      protections.protect(prefix, by);
      return new Outcome.Protected(revisions.next());
    }
    // The caller may not be allowed to see the key of a lock.
    String what = before instanceof Protector.Fence(var fence) ? "fence '" + fence + "'" : "a lock";
    String advice =
        membership.rules().replacesProtections()
            ? "to change that, use 'palisade fence protect --replace'"
            : "unprotect it first";
    return before.equals(by)
        ? new Outcome.Protected(revisions.newest())
        : new Outcome.Invalid(
            "prefix " + Keys.show(prefix) + " is protected by " + what + "; " + advice);
  }

  /** Needs the tokens of {@link #unprotect}, unless it changes nothing. */
  Outcome replace(Command.ReplaceProtection replace) {
    byte[] prefix = replace.prefix();
    Refused refusal = fences.check(replace.guards());
    refusal = refusal != null ? refusal : refusalOfMissingFence(prefix, replace.by());
    if (refusal != null) {
      return refusal;
    }
    Protector before = protections.protectorOf(prefix);
    if (before != null && isSame(before, replace.by())) {
      return new Outcome.Protected(revisions.newest());
    }
    refusal = before == null ? null : refusalOfEnd(prefix, before, replace.guards());
    return refusal != null ? refusal : set(prefix, replace.by(), replace.guards());
  }

  private static boolean isSame(Protector one, Protector other) {
    return one instanceof LockKeys old && other instanceof LockKeys lock
        ? Arrays.equals(old.key(), lock.key())
        : one.equals(other);
  }

  private @Nullable Refused refusalOfMissingFence(byte[] prefix, Protector by) {
    return by instanceof Protector.Fence(var fence) && fences.find(fence) == null
        ? new Outcome.Invalid(
            "there is no fence '"
                + fence
                + "'; grant or declare it before it protects "
                + Keys.show(prefix))
        : null;
  }

  private Outcome set(byte[] prefix, Protector by, List<Guard> guards) {
    String refusal = protections.refusalOf(prefix, by);
    if (refusal != null) {
      return new Outcome.NoRoom(refusal);
    }
    protections.protect(prefix, by);
    fences.raiseMarks(guards, revisions.hlc());
    return new Outcome.Protected(revisions.next());
  }

  Outcome unprotect(byte[] prefix, List<Guard> guards) {
    Outcome refusal = fences.check(guards);
    if (refusal != null) {
      return refusal;
    }
    Protector by = protections.protectorOf(prefix);
    if (by == null) {
      return new Outcome.Invalid("prefix " + Keys.show(prefix) + " is not protected");
    }
    refusal = refusalOfEnd(prefix, by, guards);
    if (refusal != null) {
      return refusal;
    }
    protections.unprotect(prefix);
    fences.raiseMarks(guards, revisions.hlc());
    return new Outcome.Unprotected(revisions.next());
  }

  /** No guard shows the holder of a lock of keys, so its protection ends without one. */
  private @Nullable Refused refusalOfEnd(byte[] prefix, Protector by, List<Guard> guards) {
    if (by instanceof Protector.Fence(var fence)) {
      fences.requireExists(fence, prefix);
      boolean named = proves(fence, guards);
      if (!named && fences.hasLiveToken(fence)) {
        return new Outcome.Unguarded(prefix, prefix, fence);
      }
    }
    return null;
  }
}
