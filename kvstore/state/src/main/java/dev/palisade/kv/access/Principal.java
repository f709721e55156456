package dev.palisade.kv.access;

import java.util.List;

/**
 * A person or a program that uses the cluster.
 *
 * @param roles their names, ascending
 * @param credentials any one of them is enough; without one, only a certificate's common name can
 *     identify it
 */
public record Principal(String name, List<String> roles, List<Credential> credentials) {}
