package io.rollcall.cli.option;

/**
 * The positions of the shared options in a command's help. The command's own options have no position, and come first,
 * in the order of their declaration.
 */
public final class OptionOrder {
    /** Options that users often pass. */
    public static final int COMMON = 1;

    /** Options that only unusual installations need, such as those that override single credential files. */
    public static final int RARE = 2;

    public static final int HELP = 3;

    private OptionOrder() {}
}
