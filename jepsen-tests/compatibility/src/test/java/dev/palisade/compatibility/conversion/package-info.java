/** The way from commit 8373886, which wrote state format 2: its folders and backups convert. */
@NullMarked
package dev.palisade.compatibility.conversion;

import org.jspecify.annotations.NullMarked;
