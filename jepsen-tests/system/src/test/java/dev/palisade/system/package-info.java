/** What the tests of whole processes share. Each package below has the tests of one subject. */
@NullMarked
package dev.palisade.system;

import org.jspecify.annotations.NullMarked;
