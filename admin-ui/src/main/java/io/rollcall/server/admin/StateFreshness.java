package io.rollcall.server.admin;

import java.time.Duration;

/** Reports whether the gateway's state is up to date. This is the same for all users, even before they sign in. */
public interface StateFreshness {
    /**
     * Returns the time since the gateway's state was last known to be current, or zero while the state is current. The
     * state becomes stale when a gateway of a gateway cluster loses contact with etcd (R2).
     */
    Duration stateAge();

    /** Returns whether the state is stale and lacks a change that another gateway has, such as a revocation (I2). */
    boolean isBehind();
}
