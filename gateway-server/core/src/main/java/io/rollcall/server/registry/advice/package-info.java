/**
 * Explains why a cluster is not healthy, and what to do about it. {@code ClusterIssues} finds the causes, and takes the
 * next steps from {@code NodeAdvice} and {@code EpochWaitAdvice}.
 *
 * <p>This advice follows from a namespace's own state, so the node port also sends it to the namespace's nodes. Advice
 * that depends on the gateway's refusals or alarms is in the console's package {@code backend.advice}.
 */
@NullMarked
package io.rollcall.server.registry.advice;

import org.jspecify.annotations.NullMarked;
