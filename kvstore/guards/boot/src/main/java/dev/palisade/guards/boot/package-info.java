/**
 * The starter for Spring Boot: a client, its health and its metrics, locks, and methods that run on
 * one instance of the application.
 *
 * <p>Imports the client's types and metrics, the recipe for jobs, the locks for Spring Integration,
 * and Spring's. {@code PalisadeStarterIT} shows it.
 */
@NullMarked
package dev.palisade.guards.boot;

import org.jspecify.annotations.NullMarked;
