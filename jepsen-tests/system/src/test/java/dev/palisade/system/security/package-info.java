/** TLS, logins, roles and secrets in real clusters. */
@NullMarked
package dev.palisade.system.security;

import org.jspecify.annotations.NullMarked;
