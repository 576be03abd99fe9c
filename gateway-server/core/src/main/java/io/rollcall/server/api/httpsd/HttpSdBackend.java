package io.rollcall.server.api.httpsd;

import io.rollcall.https.ClientCertificates;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the Prometheus HTTP service discovery (http_sd) endpoint with the scrape targets that a client may see.
 * Thread-safe.
 *
 * @param <C> the type of an authenticated connection; see {@link ClientCertificates}
 */
public interface HttpSdBackend<C> {
    /**
     * Handles a request for targets. The implementation calls {@code reply} either before returning or later on another
     * thread. If this method throws, the client receives an internal error, as with {@link Reply#failed}.
     *
     * @param client the client's connection, or null if the client's certificate is no longer valid
     */
    void targets(Request request, @Nullable C client, Reply reply);

    /** Returns the name of the namespace whose limits apply to the client. Does not block. */
    String namespace(C client);

    /**
     * A Prometheus service discovery request for a list of scrape targets.
     *
     * @param authorization all values of the {@code Authorization} header
     * @param parameters the decoded query parameters, each with all of its values
     */
    record Request(SocketAddress address, List<String> authorization, Map<String, List<String>> parameters) {}

    /** Receives the response to a request. Exactly one of these methods must be called, exactly once. */
    interface Reply {
        /**
         * Responds with targets.
         *
         * @param json a list of target groups; the buffer's content is not modified
         * @param age the age of the gateway's state, or zero if the state is current
         * @param onSent called when the response has been sent or the client has disconnected
         */
        void targets(ByteBuffer json, Duration age, Runnable onSent);

        /**
         * Refuses the request.
         *
         * @param status the HTTP status, 400 to 599
         * @param message the error message for the client
         * @param retryAfter how long the client should wait before retrying, or zero if unknown
         */
        void refuse(int status, String message, Duration retryAfter);

        /**
         * Responds with an internal error that reveals no details.
         *
         * @param cause the cause, which is logged
         */
        void failed(Throwable cause);
    }
}
