package io.rollcall.server.access.https;

import io.javalin.http.HttpResponseException;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Responds to requests that Jetty itself refuses, such as malformed ones. For requests to the API, the body is a JSON
 * {@link Problem}. For all others, it is a single line of plain text with the status. The response has the usual
 * security headers, and never echoes any part of the request.
 */
final class PlainTextErrorHandler implements Request.Handler {
    /** The request attribute with a message of our own, which replaces the name of the status. */
    static final String REASON = "rollcall.reason";

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        SecurityHeaders.forEach(
                Request.getServerName(request),
                (name, value) -> response.getHeaders().put(new HttpField(name, value)));
        closeAfterConnect(request, response);
        int status = response.getStatus();
        if (HttpStatus.hasNoBody(status)) {
            callback.succeeded();
            return true;
        }
        boolean isJson = Problem.isJson(request.getHttpURI().getPath());
        String message = request.getAttribute(REASON) instanceof String reason ? reason : HttpStatus.getMessage(status);
        String body =
                isJson ? Problem.toJson(new HttpResponseException(status, message)) : status + " " + message + "\n";
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, isJson ? "application/json" : "text/plain; charset=utf-8");
        response.write(true, StandardCharsets.UTF_8.encode(body), callback);
        return true;
    }

    /**
     * Makes Jetty close an HTTP/1 connection after responding to a CONNECT request. Jetty would otherwise keep the
     * connection open to use it as a tunnel, even if the request was refused and the client sent "Connection: close"
     * (RFC 9112 §9.6).
     */
    static void closeAfterConnect(Request request, Response response) {
        if (HttpMethod.CONNECT.is(request.getMethod())
                && request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_2) {
            response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
        }
    }
}
