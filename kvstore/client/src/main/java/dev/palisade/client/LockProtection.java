package dev.palisade.client;

/**
 * Every write below the prefix must come from the holder of a lock of keys.
 *
 * @see Fences#protectByLock(Bytes, Bytes)
 */
public record LockProtection(Bytes prefix, Bytes lockKey) {}
