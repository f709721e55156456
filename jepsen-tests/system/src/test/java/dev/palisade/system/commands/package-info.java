/** The commands for keys, locks and operators, against real nodes. */
@NullMarked
package dev.palisade.system.commands;

import org.jspecify.annotations.NullMarked;
