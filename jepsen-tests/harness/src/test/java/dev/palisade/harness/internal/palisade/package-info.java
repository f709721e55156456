@NullMarked
package dev.palisade.harness.internal.palisade;

import org.jspecify.annotations.NullMarked;
