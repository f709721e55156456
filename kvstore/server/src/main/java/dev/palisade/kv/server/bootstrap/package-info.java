/**
 * The flags, files and threads with which a node finds its ids when it is started like a member of
 * etcd.
 *
 * <p>Imports the settings, the transport, and the package of Raft that decides. {@code
 * BootstrapTest} shows it.
 */
@NullMarked
package dev.palisade.kv.server.bootstrap;

import org.jspecify.annotations.NullMarked;
