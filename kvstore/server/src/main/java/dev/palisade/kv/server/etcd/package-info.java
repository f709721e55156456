/**
 * The port for etcd's clients: it binds the services of {@code kv.etcd} to a socket, behind the
 * guards of the native port. Start with {@code EtcdPort}; {@code EtcdAccess} identifies the
 * callers.
 *
 * <p>Imports the other packages of the server. {@code EtcdPortTest} and {@code EtcdRolesTest} show
 * it.
 */
@NullMarked
package dev.palisade.kv.server.etcd;

import org.jspecify.annotations.NullMarked;
