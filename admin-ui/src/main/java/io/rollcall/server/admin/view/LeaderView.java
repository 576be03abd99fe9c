package io.rollcall.server.admin.view;

import io.rollcall.net.HostPort;
import java.time.Instant;

/**
 * The current leader.
 *
 * @param since the time at which this leader was first reported
 */
public record LeaderView(int nodeId, String host, int port, Instant since) {

    public String address() {
        return HostPort.text(host, port);
    }
}
