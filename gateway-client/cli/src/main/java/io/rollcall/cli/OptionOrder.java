package io.rollcall.cli;

/**
 * The positions of the shared options in a command's help. The command's own options have no position, and come first,
 * in the order of their declaration.
 */
final class OptionOrder {
    /** Options that users often pass. */
    static final int COMMON = 1;

    /** Options that only unusual installations need, such as those that override single credential files. */
    static final int RARE = 2;

    static final int HELP = 3;

    private OptionOrder() {}
}
