package io.rollcall.server.access.https;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * Bounds the memory that the headers of a request occupy. Limiting their size in bytes is not enough, because each
 * parsed header field and cookie also has a fixed overhead. This class therefore also limits how many of them a request
 * may have.
 */
final class HeaderLimits {
    /**
     * The maximum size of a request's headers. It is generous, because a browser also sends the cookies that other
     * applications have set for a shared domain.
     */
    private static final int MAX_BYTES = 32 << 10;

    private static final String OWN_COOKIE_PREFIX = "__Host-rollcall";
    private static final int MAX_COOKIES = 100;
    private static final int MAX_FIELDS = 100;

    private HeaderLimits() {}

    static void applyTo(HttpConfiguration http) {
        http.setRequestHeaderSize(MAX_BYTES);
        http.addCustomizer((request, _) -> withOwnCookies(request));
    }

    /**
     * Removes the cookies of other applications from the request. A browser sends those too if the applications share a
     * domain with the console. If one of those cookies had an unclosed quote, Jetty would ignore all cookies after it,
     * including the console's own.
     */
    private static Request withOwnCookies(Request request) {
        String cookies = request.getHeaders().getValuesList(HttpHeader.COOKIE).stream()
                .flatMap(field -> Arrays.stream(field.split(";")))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(OWN_COOKIE_PREFIX))
                .limit(MAX_COOKIES)
                .collect(Collectors.joining("; "));
        HttpFields headers = HttpFields.build(request.getHeaders())
                .put(HttpHeader.COOKIE, cookies)
                .asImmutable();
        return new Request.Wrapper(request) {
            @Override
            public HttpFields getHeaders() {
                return headers;
            }
        };
    }

    /**
     * Returns a factory of HTTP/1.1 connections that limit the number of header fields. HTTP/2 needs no such limit,
     * because it counts a fixed overhead for each field toward the size of the headers (RFC 9113 §6.5.2).
     */
    static HttpConnectionFactory http1(HttpConfiguration http) {
        return new HttpConnectionFactory(http) {
            @Override
            public Connection newConnection(Connector connector, EndPoint endPoint) {
                return configure(new FieldCountingConnection(http, connector, endPoint), connector, endPoint);
            }
        };
    }

    /**
     * Counts header fields while they are parsed. A check in a handler would come too late, because a client can keep
     * sending fields without ever completing the request.
     */
    private static final class FieldCountingConnection extends HttpConnection {
        FieldCountingConnection(HttpConfiguration http, Connector connector, EndPoint endPoint) {
            super(http, connector, endPoint);
        }

        @Override
        protected RequestHandler newRequestHandler() {
            return new RequestHandler() {
                private int fields;

                @Override
                public void messageBegin() {
                    fields = 0;
                    super.messageBegin();
                }

                @Override
                public void parsedHeader(HttpField field) {
                    if (++fields > MAX_FIELDS) {
                        throw new HttpException.RuntimeException(HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431);
                    }
                    super.parsedHeader(field);
                }

                @Override
                public void parsedTrailer(HttpField field) {
                    // No route reads trailers, so they are discarded (RFC 9112 §7.1.2).
                }
            };
        }
    }
}
