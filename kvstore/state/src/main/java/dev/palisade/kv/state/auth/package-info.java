/**
 * The roles and principals in the state, and the one authorizer: {@code Needs} lists the rights
 * that an operation needs, and {@code Authorizer} decides whether its caller has them.
 *
 * <p>Imports {@code command}, {@code store} and {@code dev.palisade.kv.access}. {@code RolesTest}
 * shows the rules.
 */
@NullMarked
package dev.palisade.kv.state.auth;

import org.jspecify.annotations.NullMarked;
