package io.rollcall.server.admin.view;

/**
 * The number of refusals for one reason.
 *
 * @param reason the machine-readable error reason that callers receive
 * @param remedy how to fix the cause
 */
public record RefusalCount(String reason, long count, String remedy) {}
