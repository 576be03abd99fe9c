package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.https.limits.LimitExceededException;
import io.rollcall.server.access.https.limits.Requester;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/** A request and the means to respond to it. Exactly one response must be sent, and sending never blocks. */
record Exchange(Requester caller, Request request, Response response, Callback callback) {

    /** Sends the response that a handler has produced, and charges the response's memory to the caller. */
    void send(BufferedResponse buffered, RequestLimiter limiter) {
        if (buffered.isUnbuffered()) {
            callback.succeeded();
        } else if (request.removeAttribute(StreamedBody.ATTRIBUTE) instanceof StreamedBody body) {
            stream(body, limiter);
        } else {
            ByteBuffer body = buffered.takeBody();
            Permit memory = limiter.buffer(caller, body.remaining());
            response.write(true, body, Callback.from(memory::close, callback));
        }
    }

    private void stream(StreamedBody body, RequestLimiter limiter) {
        try {
            Permit memory = limiter.download(caller, body.retainedBytes());
            body.send(response, task -> limiter.execute(this, task), Callback.from(memory::close, callback));
        } catch (LimitExceededException e) {
            refuse(e);
        }
    }

    /**
     * Refuses a request whose caller has exceeded a limit. The response has a short text or JSON body, because
     * rendering an HTML error page would need more threads or memory, and the caller may already have used up its share
     * of those.
     */
    void refuse(LimitExceededException refusal) {
        boolean isJson = Problem.isJson(request.getHttpURI().getPath());
        String body = isJson ? Problem.toJson(refusal) : refusal.getMessage() + "\n";
        response.reset();
        response.setStatus(refusal.getStatus());
        SecurityHeaders.forEach(Request.getServerName(request), response.getHeaders()::put);
        response.getHeaders()
                .put(HttpHeader.RETRY_AFTER, refusal.retryAfterHeader())
                .put(HttpHeader.CONTENT_TYPE, isJson ? "application/json" : "text/plain; charset=utf-8");
        response.write(true, StandardCharsets.UTF_8.encode(body), callback);
    }

    /** Responds with Jetty's error page for the status. */
    void sendError(int status) {
        Response.writeError(request, response, callback, status);
    }

    /** Ends the request without a response, because its connection has closed. */
    void drop() {
        callback.failed(new EofException("the connection has closed"));
    }

    /**
     * Returns whether the client has closed an HTTP/1.1 connection. Jetty would not notice, because it does not read
     * from the connection until the response has been sent. This method reads into an empty buffer, which detects the
     * end of the stream without consuming any bytes of a following request.
     */
    boolean hasClientClosed() {
        ConnectionMetaData connection = request.getConnectionMetaData();
        try {
            return connection.getHttpVersion() != HttpVersion.HTTP_2
                    && connection.getConnection().getEndPoint().fill(BufferUtil.EMPTY_BUFFER) < 0;
        } catch (IOException reset) {
            return true;
        }
    }
}
