package dev.palisade.kv.state.keys;

import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * A deletion of the current command whose keys are not in memory: the commit reads them again.
 *
 * @param afterChanges how many other changes the command made before it
 * @param firstSub the sub-number of its first key
 * @param versions opens a scan of the versions that it deletes
 * @param wasPending the changes of the batch that it has replaced
 */
record WideDeletion(
    int afterChanges,
    int firstSub,
    int keys,
    Supplier<VersionScan> versions,
    SortedMap<byte[], Version> wasPending) {}
