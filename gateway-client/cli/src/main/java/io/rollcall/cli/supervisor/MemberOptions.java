package io.rollcall.cli.supervisor;

import java.util.List;

/**
 * How a member was set up.
 *
 * @param members the IDs that a recovery waits for, or an empty list if the recipe has no position command
 * @param holdsCredentials whether the credentials are on the volume, which proves that it is mounted
 * @param isEnrolled whether the gateway has issued the credentials, rather than an external CA
 */
public record MemberOptions(List<Integer> members, boolean mayAdopt, boolean holdsCredentials, boolean isEnrolled) {}
