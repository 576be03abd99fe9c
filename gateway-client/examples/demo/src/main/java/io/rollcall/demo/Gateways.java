package io.rollcall.demo;

import java.io.IOException;
import java.util.List;

/** The demo's gateways, which the user may kill. */
interface Gateways {
    /** Returns their addresses for nodes. */
    List<String> targets();

    /** Reacts to the gateways' exits. Returns an exit code once none will run again. */
    int supervise() throws IOException, InterruptedException;
}
