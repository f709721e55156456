/**
 * The agreement between the members of a stopped or restored etcd cluster on the data that their
 * nodes begin with.
 *
 * <p>Imports {@code kv.migration} and {@code bootstrap}. {@code TakeoverTest} shows it on folders
 * that etcd wrote, and {@code TakeoverIT} against etcd itself.
 */
@NullMarked
package dev.palisade.kv.server.takeover;

import org.jspecify.annotations.NullMarked;
