package io.rollcall.xds;

import com.google.common.hash.Hashing;
import com.google.protobuf.Any;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.server.api.registry.EncodedEntries;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An xDS resource, serialized as a field of a {@code DiscoveryResponse}. All streams that send the resource share these
 * bytes. This class is immutable.
 *
 * <p>The version is a hash of the content, so it is the same on every gateway and after every restart.
 */
final class EncodedResource {
    private static final int VERSION_BYTES = 8;

    private final byte[] field;
    private final String version;

    private EncodedResource(byte[] field) {
        this.field = field;
        this.version = hash(field);
    }

    static EncodedResource of(Message resource) {
        // Serialize a DiscoveryResponse that contains only this resource. The resulting bytes can be appended to any
        // other serialized DiscoveryResponse, because protobuf merges concatenated messages.
        return new EncodedResource(DiscoveryResponse.newBuilder()
                .addResources(Any.pack(resource))
                .build()
                .toByteArray());
    }

    /** Returns the xDS version string for a response that contains these resources. */
    static String version(List<EncodedResource> resources) {
        return resources.size() == 1
                ? resources.getFirst().version
                : hash(resources.stream()
                        .map(EncodedResource::version)
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.US_ASCII));
    }

    private static String hash(byte[] content) {
        return HexFormat.of().formatHex(Hashing.sha256().hashBytes(content).asBytes(), 0, VERSION_BYTES);
    }

    String version() {
        return version;
    }

    /** Returns the number of bytes that this resource adds to a response. */
    int size() {
        return field.length;
    }

    void addTo(EncodedEntries response) {
        response.add(field, 0, field.length);
    }
}
