package io.rollcall.server.access.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.util.Optional;

/**
 * Copies each incoming HTTP/2 DATA frame into a buffer of exactly the frame's size. Netty delivers a frame as a slice
 * of a larger buffer, which holds all the data that Netty decrypted in one step. That whole buffer stays allocated
 * while gRPC holds the slice. Without the copy, one byte of an incomplete request could therefore occupy many kilobytes
 * of direct memory, which would not be charged to any namespace (I4).
 */
final class DataFrameCopier extends Http2FrameListenerDecorator {
    private DataFrameCopier(Http2FrameListener grpc) {
        super(grpc);
    }

    /** Starts copying the socket's DATA frames. Must run on the socket's event loop, after gRPC has set up HTTP/2. */
    static void install(Channel socket) {
        Optional.ofNullable(socket.pipeline().get(Http2ConnectionHandler.class))
                .map(Http2ConnectionHandler::decoder)
                .ifPresent(decoder -> decoder.frameListener(new DataFrameCopier(decoder.frameListener())));
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        ByteBuf copy = data.copy();
        try {
            return super.onDataRead(context, stream, copy, padding, isLast);
        } finally {
            copy.release();
        }
    }
}
