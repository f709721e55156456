/**
 * What all measurements of real processes stand on.
 *
 * <p>A {@code ClusterSetup} says which nodes to start, Palisade's or etcd's, and a {@code
 * RigCluster} runs them in a {@code TemporaryFolder}. A {@code Protocol} has the plain gRPC calls
 * of one system, which {@code PlainNodes} sends. {@code SteadyLoad} is an open loop of puts in the
 * background, which stands on {@code cli.bench}, as {@code palisade bench put} does. Results go
 * into a {@code ResultTable}, and into a {@code Chart} for a picture.
 *
 * <p>Imports the harness' cluster and systems, the client, {@code tls.issue}, {@code cli.base},
 * {@code cli.bench}, {@code cli.load} and {@code cli.local}, but no measurement. {@code FailoverIT}
 * shows it with both systems, {@code TemporaryFolderTest} how everything is removed.
 */
@NullMarked
package dev.palisade.cli.rig;

import org.jspecify.annotations.NullMarked;
