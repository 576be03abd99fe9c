/**
 * The advice that only the console and the administration API show, because it depends on the gateway's refusals and
 * alarms. Advice that follows from a namespace's own state is in the core's package {@code registry.advice}.
 *
 * <p>{@code NamespaceIssues} combines both kinds into a namespace's list of issues. {@code NodeDiagnoser} explains why
 * one node is not working, and {@code RefusalAdvice} has the text for each reason for which a caller is refused.
 */
@NullMarked
package io.rollcall.server.admin.backend.advice;

import org.jspecify.annotations.NullMarked;
