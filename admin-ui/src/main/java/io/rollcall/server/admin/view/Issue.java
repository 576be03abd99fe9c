package io.rollcall.server.admin.view;

import java.time.Instant;

/**
 * An issue that needs an administrator's attention.
 *
 * @param summary a one-sentence summary, without a final period
 * @param since the time at which the issue began
 * @param consequence how the issue affects the gateway's behavior
 * @param remedy what the administrator can do about it
 */
public record Issue(Severity severity, String summary, Instant since, String consequence, String remedy) {}
