/**
 * The supervisor behind {@code rollcall run}. {@link io.rollcall.cli.supervisor.MemberSupervisor} runs a server that
 * has a volume, and {@link io.rollcall.cli.supervisor.ServiceSupervisor} runs any other program. Both do their work on
 * the calling thread, and stop when it is interrupted.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.cli.supervisor;

import org.jspecify.annotations.NullMarked;
