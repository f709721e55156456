/** The console in a real browser, also while faults occur that operators must recognize. */
@NullMarked
package dev.palisade.system.console;

import org.jspecify.annotations.NullMarked;
