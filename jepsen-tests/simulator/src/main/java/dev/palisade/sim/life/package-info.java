/**
 * Ordinary life: whether a cluster with small limits goes on serving while clients come, burst,
 * idle and vanish, names never repeat, roles change, the disk fills, and backups are restored.
 *
 * <p>{@link dev.palisade.sim.life.Users}, {@code Hog} and {@link dev.palisade.sim.life.Operator}
 * act. {@code Job}, {@link dev.palisade.sim.life.Leftovers} and {@code Reference} each keep one
 * oracle.
 *
 * <p>Imports the world, the plan of faults, and the simulated connections of clients. Start reading
 * at {@code OrdinaryLifeTest}.
 */
@NullMarked
package dev.palisade.sim.life;

import org.jspecify.annotations.NullMarked;
