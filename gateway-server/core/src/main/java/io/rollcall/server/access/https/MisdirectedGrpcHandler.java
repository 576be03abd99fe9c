package io.rollcall.server.access.https;

import com.google.common.net.PercentEscaper;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Responds to gRPC clients that connect to the console port by mistake. The response has the gRPC status UNIMPLEMENTED
 * and a message that gives the correct address for nodes. The response uses the Trailers-Only form (see "Responses" in
 * the gRPC over HTTP2 specification).
 *
 * <p>Without this handler, the console would respond with HTTP 403, which gRPC clients misleadingly report as
 * PERMISSION_DENIED.
 */
public final class MisdirectedGrpcHandler extends Handler.Wrapper {
    private static final Pattern GRPC = Pattern.compile("application/grpc(?:[+;].*)?", Pattern.CASE_INSENSITIVE);
    private static final String UNIMPLEMENTED = "12";
    /** Escapes everything except printable ASCII characters. The percent sign is also escaped. */
    private static final PercentEscaper ESCAPER = new PercentEscaper(" !\"#$&'()*+,-./:;<=>?@[\\]^_`{|}~", false);

    private final Supplier<String> nodeAddress;

    /** @param nodeAddress supplies the {@code host:port} of the gRPC port to which nodes should connect */
    public MisdirectedGrpcHandler(Supplier<String> nodeAddress) {
        this.nodeAddress = nodeAddress;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_2
                || !isGrpc(request.getHeaders().get(HttpHeader.CONTENT_TYPE))) {
            return super.handle(request, response, callback);
        }
        response.setStatus(HttpStatus.OK_200);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/grpc");
        response.getHeaders().put("grpc-status", UNIMPLEMENTED);
        response.getHeaders()
                .put(
                        "grpc-message",
                        percentEncode("this is an HTTPS port, not the node port; nodes must connect to "
                                + nodeAddress.get()));
        // Write no content, not even an empty DATA frame, because a Trailers-Only response must end the stream with its
        // HEADERS frame.
        response.write(true, null, callback);
        return true;
    }

    private static boolean isGrpc(@Nullable String contentType) {
        return contentType != null && GRPC.matcher(contentType).matches();
    }

    /**
     * Percent-encodes a {@code grpc-message} value as the gRPC over HTTP2 specification requires. Printable ASCII
     * characters other than the percent sign are left unchanged.
     */
    static String percentEncode(String message) {
        return ESCAPER.escape(message);
    }
}
