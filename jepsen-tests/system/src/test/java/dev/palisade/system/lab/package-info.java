/** The commands that inject faults and measure, run as users run them. */
@NullMarked
package dev.palisade.system.lab;

import org.jspecify.annotations.NullMarked;
