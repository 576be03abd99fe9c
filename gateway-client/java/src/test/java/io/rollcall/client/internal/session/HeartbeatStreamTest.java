package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.HandshakeTimeout;
import io.rollcall.client.internal.connection.PlaintextDialer;
import io.rollcall.client.internal.connection.ServerChannel;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.HeartbeatResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a heartbeat stream invokes its {@code onBroken} callback only when the stream closes unexpectedly. The
 * tests call the stream's observer methods directly, as gRPC would.
 */
class HeartbeatStreamTest {

    private final FakeGateway gateway = FakeGateway.start();
    private final ServerChannel server = new ServerChannel(
            Target.parse(gateway.target()),
            new PlaintextDialer(CallLimits.DEFAULT, List.of()),
            new HandshakeTimeout(System::nanoTime));
    private final List<String> reportedCodes = new CopyOnWriteArrayList<>();
    private final HeartbeatStream stream = new HeartbeatStream(server, (_, cause) -> reportedCodes.add(cause.code()));

    @AfterEach
    void close() {
        server.shutdownNow();
        gateway.close();
    }

    @Test
    void stream_thatClosesBetweenHeartbeats_isReportedAsBroken() {
        stream.onNext(response("acknowledged"));
        stream.onCompleted();
        assertThat(reportedCodes).containsExactly("UNAVAILABLE");
        assertThat(stream.isOpenOn(server)).isFalse();
    }

    /**
     * The gateway always closes the stream after a {@code not_found} response. Verifies that this expected close is not
     * reported as a broken stream, since the session has already handled the response.
     */
    @Test
    void stream_thatClosesAfterNotFound_isNotReported() {
        stream.onNext(response("not_found"));
        stream.onCompleted();
        assertThat(reportedCodes).isEmpty();
        assertThat(stream.isOpenOn(server)).isFalse();
    }

    @Test
    void stream_closedByItsOwner_isNotReported() {
        stream.close();
        stream.onCompleted();
        assertThat(reportedCodes).isEmpty();
    }

    private static HeartbeatResponse response(String status) {
        return HeartbeatResponse.newBuilder().setStatus(status).build();
    }
}
