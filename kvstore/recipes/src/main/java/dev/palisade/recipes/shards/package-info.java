/**
 * Divides shards among the members of a group; begin with {@link
 * dev.palisade.recipes.shards.Shards}.
 *
 * <p>Imports the client's public API. {@code PlannerTest} shows who gets a shard, and {@code
 * ShardsIT} how it moves.
 */
@NullMarked
package dev.palisade.recipes.shards;

import org.jspecify.annotations.NullMarked;
