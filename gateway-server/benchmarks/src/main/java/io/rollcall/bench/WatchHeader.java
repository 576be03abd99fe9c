package io.rollcall.bench;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchResync;
import io.rollcall.v1.WatchSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Parses only the header fields of a watch message, and skips the nodes and changes that it lists. The benchmark
 * simulates thousands of watching members on one machine. That machine would not have enough CPU time to parse every
 * member's copy of the whole message.
 */
final class WatchHeader implements Marshaller<WatchNodesResponse> {
    static final MethodDescriptor<WatchNodesRequest, WatchNodesResponse> METHOD =
            GatewayServiceGrpc.getWatchNodesMethod().toBuilder()
                    .setResponseMarshaller(new WatchHeader())
                    .build();

    private static final int BUFFER_BYTES = 256;

    private WatchHeader() {}

    @Override
    public InputStream stream(WatchNodesResponse message) {
        return message.toByteString().newInput();
    }

    @Override
    public WatchNodesResponse parse(InputStream stream) {
        CodedInputStream in = CodedInputStream.newInstance(stream, BUFFER_BYTES);
        WatchNodesResponse.Builder message = WatchNodesResponse.newBuilder();
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case WatchNodesResponse.REVISION_FIELD_NUMBER -> message.setRevision(in.readInt64());
                    case WatchNodesResponse.REGISTRY_ID_FIELD_NUMBER -> message.setRegistryId(in.readString());
                    case WatchNodesResponse.BRANCH_FIELD_NUMBER -> message.setBranch(in.readFixed64());
                    case WatchNodesResponse.RESYNC_FIELD_NUMBER ->
                        message.setResync(WatchResync.parseFrom(in.readBytes()));
                    case WatchNodesResponse.SNAPSHOT_FIELD_NUMBER -> message.setSnapshot(readSnapshot(in));
                    default -> in.skipField(tag);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return message.build();
    }

    private static WatchSnapshot readSnapshot(CodedInputStream in) throws IOException {
        WatchSnapshot.Builder snapshot = WatchSnapshot.newBuilder();
        int outerLimit = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case WatchSnapshot.COMPLETE_FIELD_NUMBER -> snapshot.setComplete(in.readBool());
                // The gateway writes the nodes after all other fields, so skip the rest of the snapshot.
                case WatchSnapshot.NODES_FIELD_NUMBER -> in.skipRawBytes(in.getBytesUntilLimit());
                default -> in.skipField(tag);
            }
        }
        in.popLimit(outerLimit);
        return snapshot.build();
    }
}
