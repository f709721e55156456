/**
 * Fencing for Kafka topics: a producer sends the token of its lock with each record, and consumers
 * skip records with a lower token than one that came before.
 *
 * <p>Imports the client's types and Kafka's client. {@code FencedTopicTest} shows it best, and
 * {@code KafkaGuardIT} runs it with a broker.
 */
@NullMarked
package dev.palisade.guards.kafka;

import org.jspecify.annotations.NullMarked;
