/**
 * What all commands share: common options, exit codes, and the messages for failures.
 *
 * <p>Imports {@code cli.output}, {@code cli.local} for the endpoints of a local cluster, and the
 * exceptions of client, server and state. {@code GlobalOptionsTest} and {@code ReasonsTest} show it
 * best.
 */
@NullMarked
package dev.palisade.cli.base;

import org.jspecify.annotations.NullMarked;
