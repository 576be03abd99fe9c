package io.rollcall.cli.supervisor;

import java.util.List;

/**
 * The settings with which {@code rollcall run} was started for a member.
 *
 * @param members the IDs of all members, or an empty list if {@code --members} is not set
 * @param usesRecovery whether the recipe has a position command, which prints how recent the server's data is. If so,
 *     the supervisors run a {@link Recovery} after all servers have stopped.
 * @param holdsCredentials whether the node's credentials are on the volume, which proves that the volume is mounted
 * @param isEnrolled whether the gateway has issued the credentials, rather than an external CA
 */
public record MemberOptions(
        List<Integer> members, boolean usesRecovery, boolean mayAdopt, boolean holdsCredentials, boolean isEnrolled) {}
