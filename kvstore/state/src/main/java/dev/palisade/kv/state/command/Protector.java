package dev.palisade.kv.state.command;

/** What protects a prefix. */
public sealed interface Protector permits Protector.Fence, LockKeys {

  /** Writes need a live token of this fence. */
  record Fence(String name) implements Protector {}
}
