/**
 * Turns the data folder of a stopped or restored member of etcd into that of a node, and keeps the
 * two stores from both going on.
 *
 * <p>Imports the readers of etcd's files, the rules in {@code kv.etcd.takeover}, and {@code
 * bootstrap}. {@code TakeoverTest} shows it on folders that etcd wrote, and {@code TakeoverIT}
 * against etcd itself.
 */
@NullMarked
package dev.palisade.kv.server.takeover;

import org.jspecify.annotations.NullMarked;
