/**
 * The node registry and cluster bootstrap. Every command goes through three steps: decide (compute the command's
 * changes), commit (write the changes to the store), and apply (update the state in memory).
 */
@NullMarked
package io.rollcall.server.registry;

import org.jspecify.annotations.NullMarked;
