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
 * Bounds the memory that the headers of a request hold. Each parsed field and cookie has a fixed overhead, so their
 * numbers are limited as well as their size.
 */
final class HeaderLimits {
    /** A browser also sends the cookies that other applications have set for a shared domain. */
    private static final int MAX_BYTES = 32 << 10;

    private static final String OWN_COOKIE_PREFIX = "__Host-rollcall";
    private static final int MAX_COOKIES = 100;
    private static final int MAX_FIELDS = 100;

    private HeaderLimits() {}

    static void applyTo(HttpConfiguration http) {
        http.setRequestHeaderSize(MAX_BYTES);
        http.addCustomizer((request, responseHeaders) -> withOwnCookies(request));
    }

    /** Hides the cookies of other applications. One with an unclosed quote would make Jetty ignore all that follow. */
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

    /** Returns HTTP/1.1 with a limit on fields. HTTP/2 already counts their overhead as size (RFC 9113 §6.5.2). */
    static HttpConnectionFactory http1(HttpConfiguration http) {
        return new HttpConnectionFactory(http) {
            @Override
            public Connection newConnection(Connector connector, EndPoint endPoint) {
                return configure(new FieldCountingConnection(http, connector, endPoint), connector, endPoint);
            }
        };
    }

    /** Counts fields while they are parsed, because a handler never sees a request whose headers do not end. */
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
