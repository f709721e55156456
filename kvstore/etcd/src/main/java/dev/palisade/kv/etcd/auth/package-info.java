/**
 * The users, roles and logins of etcd's API. Users are principals, and permissions are rules of
 * roles. Start with {@code EtcdAuth}.
 *
 * <p>Imports {@code call}, the edge and {@code access}. {@code PermissionsTest} and {@code
 * LoginTokensTest} show it.
 */
@NullMarked
package dev.palisade.kv.etcd.auth;

import org.jspecify.annotations.NullMarked;
