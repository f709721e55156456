/**
 * The console: pages for a browser that show the whole cluster, from any of its nodes. {@link
 * dev.palisade.kv.console.Console} answers requests, {@link dev.palisade.kv.console.ClusterFeed}
 * asks the members while somebody looks, and {@link dev.palisade.kv.console.Feed} passes the
 * answers on to the browsers. The pages themselves are resources in {@code web}; they get the
 * messages of the public interface as JSON.
 *
 * <p>Imports the public interface, and what it shares with the command: the console is a client
 * like any other, and changes nothing. {@code ConsoleIT} shows it in a real browser.
 */
@NullMarked
package dev.palisade.kv.console;

import org.jspecify.annotations.NullMarked;
