@NullMarked
package dev.palisade.harness.internal.etcd;

import org.jspecify.annotations.NullMarked;
