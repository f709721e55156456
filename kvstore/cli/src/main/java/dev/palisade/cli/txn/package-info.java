/**
 * The small language of {@code palisade txn}: conditions and operations as text, and the flags that
 * they share with the commands of the same names.
 *
 * <p>Imports nothing of the project but the client, {@code cli.base} and {@code cli.output}. {@code
 * TxnLanguageTest} shows it by examples.
 */
@NullMarked
package dev.palisade.cli.txn;

import org.jspecify.annotations.NullMarked;
