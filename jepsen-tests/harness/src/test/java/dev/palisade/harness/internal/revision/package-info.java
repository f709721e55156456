@NullMarked
package dev.palisade.harness.internal.revision;

import org.jspecify.annotations.NullMarked;
