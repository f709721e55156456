package dev.palisade.kv.etcd.gateway;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the pages for health checks say about a node. Everybody who can connect may read them.
 *
 * @param isFull whether it refuses new data
 * @param notAlive the names of the failed checks that a restart could mend
 * @param notReady the names of the failed checks that should keep clients away
 */
public record Probes(
    BooleanSupplier hasLeader,
    BooleanSupplier isFull,
    Supplier<List<String>> notAlive,
    Supplier<List<String>> notReady) {}
