/**
 * The settings of a node. {@code ConfigKey} lists them, and {@code ServerConfig} collects them from
 * flags, the environment and a file, and checks them.
 *
 * <p>Of the server, it imports only the memory plan. {@code ServerConfigTest} and {@code
 * SettingsFileTest} show it.
 */
@NullMarked
package dev.palisade.kv.server.config;

import org.jspecify.annotations.NullMarked;
