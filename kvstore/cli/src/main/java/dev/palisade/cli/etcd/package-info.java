/**
 * Reads etcd's flags, variables and configuration file, and translates them into a node's settings.
 *
 * <p>Imports the server's settings and its bootstrap, and {@code cli.base}. {@code TranslationTest}
 * shows it best.
 */
@NullMarked
package dev.palisade.cli.etcd;

import org.jspecify.annotations.NullMarked;
