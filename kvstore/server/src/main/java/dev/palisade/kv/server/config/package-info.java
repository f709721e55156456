/**
 * The settings of a node. {@code ConfigKey} lists them, and {@code ServerConfig} collects them from
 * flags, the environment and a file, and checks them.
 *
 * <p>Imports no other package of the server. {@code ServerConfigTest} and {@code SettingsFileTest}
 * show it.
 */
@NullMarked
package dev.palisade.kv.server.config;

import org.jspecify.annotations.NullMarked;
