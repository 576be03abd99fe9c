package io.rollcall.server.audit;

/**
 * The first place at which the audit log was found to be modified, corrupted or incomplete.
 *
 * @param location the location, as {@code file:line} or a file name
 * @param problem a description of the problem
 */
record ChainFault(String location, String problem) {
    @Override
    public String toString() {
        return location + ": " + problem;
    }
}
