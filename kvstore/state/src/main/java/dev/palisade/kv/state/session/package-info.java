/**
 * Sessions, which keep the answers to mutations so that a repeated one gets its first answer. Start
 * with {@code Sessions}.
 *
 * <p>Imports {@code command} and {@code store}. {@code SessionsTest} shows the rules.
 */
@NullMarked
package dev.palisade.kv.state.session;

import org.jspecify.annotations.NullMarked;
