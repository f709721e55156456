@NullMarked
package dev.palisade.harness.revision;

import org.jspecify.annotations.NullMarked;
