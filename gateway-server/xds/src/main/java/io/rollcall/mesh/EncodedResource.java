package io.rollcall.mesh;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.server.registry.grpc.EncodedEntries;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A resource as it stands in a response. All streams that are sent it share the bytes. Immutable.
 *
 * <p>Its version is a hash of its content, so it is the same on every gateway and after every restart.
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
        // A response that has nothing else is just this field; protobuf messages are merged by appending their bytes.
        return new EncodedResource(DiscoveryResponse.newBuilder()
                .addResources(Any.pack(resource))
                .build()
                .toByteArray());
    }

    /** Returns the version of a response with these resources. */
    static String version(List<EncodedResource> resources) {
        return resources.size() == 1
                ? resources.get(0).version
                : hash(resources.stream()
                        .map(EncodedResource::version)
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.US_ASCII));
    }

    private static String hash(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, VERSION_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    String version() {
        return version;
    }

    /** Returns its size in a response, in bytes. */
    int size() {
        return field.length;
    }

    void addTo(EncodedEntries response) {
        response.add(field, 0, field.length);
    }
}
