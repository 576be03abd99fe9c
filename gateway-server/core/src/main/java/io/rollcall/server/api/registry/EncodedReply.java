package io.rollcall.server.api.registry;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC reply that is already encoded as protobuf bytes. The node list comes last, so that its cached encoding can be
 * shared with other replies. All other fields come first:
 *
 * <pre>
 *   GetNodesResponse:     [other fields] [nodes…]
 *   WatchNodesResponse:   [other fields] [tag and length of the snapshot] [other snapshot fields] [nodes…]
 * </pre>
 *
 * Reordering the fields is valid because protobuf allows them to appear in any order (Protocol Buffers encoding, "Field
 * order"). An instance can be sent only once. Not thread-safe.
 */
public final class EncodedReply extends InputStream implements Drainable, KnownLength {
    private final byte[] head;
    private final EncodedEntries entries;
    private int remaining;
    /**
     * A stream over a byte array that holds a copy of the whole reply. Null until the reply is first read or drained.
     */
    private @Nullable InputStream copy;

    private EncodedReply(byte[] head, EncodedEntries entries) {
        this.head = head;
        this.entries = entries;
        this.remaining = head.length + entries.size();
    }

    /** Returns a reply without node entries. */
    public static EncodedReply of(MessageLite reply) {
        return of(reply, new EncodedEntries());
    }

    /**
     * Returns a reply that consists of the fields of {@code otherFields}, followed by the encoded nodes. The nodes are
     * fields of the reply message itself, not of a nested message.
     *
     * @param otherFields the reply message without its nodes
     */
    public static EncodedReply of(MessageLite otherFields, EncodedEntries entries) {
        return new EncodedReply(otherFields.toByteArray(), entries);
    }

    /**
     * Returns a reply in which the encoded node entries are fields of a nested message.
     *
     * @param otherFields the reply's other fields
     * @param field the field number of the nested message
     * @param inner the nested message's other fields
     */
    public static EncodedReply of(MessageLite otherFields, int field, MessageLite inner, EncodedEntries entries) {
        int length = inner.getSerializedSize() + entries.size();
        byte[] head = new byte
                [otherFields.getSerializedSize()
                        + CodedOutputStream.computeTagSize(field)
                        + CodedOutputStream.computeUInt32SizeNoTag(length)
                        + inner.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            otherFields.writeTo(out);
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(length);
            inner.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("internal error: the encoding buffer is too small", e);
        }
        return new EncodedReply(head, entries);
    }

    /** Hands the encoded bytes to the transport unchanged. */
    static final Marshaller<EncodedReply> MARSHALLER = new Marshaller<>() {
        @Override
        public InputStream stream(EncodedReply reply) {
            return reply;
        }

        // Wraps a reply from another gateway, so that the reply can be forwarded unchanged.
        @Override
        public EncodedReply parse(InputStream stream) {
            try {
                return new EncodedReply(stream.readAllBytes(), new EncodedEntries());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    @Override
    public int available() {
        return remaining;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        int drained = remaining;
        if (copy == null) {
            writeTo(target);
        } else {
            copy.transferTo(target);
        }
        copy = InputStream.nullInputStream();
        remaining = 0;
        return drained;
    }

    @Override
    public int read() throws IOException {
        int next = copied().read();
        remaining -= next < 0 ? 0 : 1;
        return next;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int bytesRead = copied().read(buffer, offset, length);
        remaining -= Math.max(0, bytesRead);
        return bytesRead;
    }

    /**
     * Returns a stream over a contiguous copy of the reply, creating the copy on first use. Only the {@code read}
     * methods need the copy. The gRPC server calls {@link #drainTo} instead, which writes the reply without making this
     * copy.
     */
    private InputStream copied() throws IOException {
        if (copy == null) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(remaining);
            writeTo(bytes);
            copy = new ByteArrayInputStream(bytes.toByteArray());
        }
        return copy;
    }

    private void writeTo(OutputStream target) throws IOException {
        target.write(head);
        entries.writeTo(target);
    }
}
