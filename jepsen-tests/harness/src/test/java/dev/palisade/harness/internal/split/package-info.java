@NullMarked
package dev.palisade.harness.internal.split;

import org.jspecify.annotations.NullMarked;
