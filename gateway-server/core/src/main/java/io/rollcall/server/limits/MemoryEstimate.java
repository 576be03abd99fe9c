package io.rollcall.server.limits;

import io.rollcall.server.config.Settings;
import java.util.Collection;
import java.util.Optional;

/**
 * An estimate of the memory that the gateway needs if every namespace uses its full quotas. Immutable.
 *
 * <pre>
 *   heap per namespace            = quota-call-memory
 *                                 + quota-buffered-bytes (for requests)
 *                                 + quota-connections × {@value #CONNECTION_BYTES}
 *                                 + quota-nodes × {@value #NODE_BYTES}
 *                                 + quota-metadata × 4
 *                                 + quota-node-ids × {@value #NODE_ID_BYTES}
 *                                 + {@value #FIXED_BYTES}
 *   direct memory per namespace   = quota-buffered-bytes (for replies)
 * </pre>
 *
 * <p>In addition, the gateway itself needs {@value #BASE_HEAP_BYTES} bytes of heap and {@value #BASE_DIRECT_BYTES}
 * bytes of direct memory.
 *
 * @param heapBytes the required heap memory
 * @param directBytes the required direct memory
 */
public record MemoryEstimate(long heapBytes, long directBytes) {
    /**
     * The estimated memory per connection. In measurements, a connection with one small client certificate used 11 KB.
     * The estimate is higher because a client may send a certificate chain of up to 16 KiB.
     */
    static final int CONNECTION_BYTES = 40 << 10;

    /** The memory per node, excluding its metadata and addresses. */
    static final int NODE_BYTES = 1 << 10;

    /**
     * The memory that the gateway uses to remember a node's ended sessions. This memory is needed for every node id
     * that has ever been registered.
     */
    static final int NODE_ID_BYTES = 256;

    /** The fixed memory per namespace: 8 MiB for the watch history and 32 MiB for changes waiting to be written. */
    static final int FIXED_BYTES = 40 << 20;

    /**
     * The heap that the gateway needs regardless of its namespaces. This amount covers the program itself, the
     * console's event queries (8 MiB), the console's rendered pages (16 MiB), the token caches and the audit log queue.
     */
    static final int BASE_HEAP_BYTES = 112 << 20;

    /** The direct memory that the gateway needs regardless of its namespaces, for the network event loops' buffers. */
    static final int BASE_DIRECT_BYTES = 48 << 20;

    /**
     * The heap bytes needed per byte of node metadata: three for the Java strings, and one for the cached protobuf
     * encoding.
     */
    private static final int METADATA_FACTOR = 4;

    private static final int MIB = 1 << 20;

    static MemoryEstimate of(Quotas quotas) {
        return new MemoryEstimate(
                quotas.callMemory()
                        + quotas.bufferedBytes()
                        + (long) CONNECTION_BYTES * quotas.connections()
                        + (long) NODE_BYTES * quotas.registry().nodes()
                        + METADATA_FACTOR * quotas.registry().metadataBytes()
                        + (long) NODE_ID_BYTES * quotas.registry().nodeIds()
                        + FIXED_BYTES,
                quotas.bufferedBytes());
    }

    /** Returns the estimate for a gateway that serves namespaces with the given quotas. */
    public static MemoryEstimate of(Collection<Settings> namespaces) {
        long heap = BASE_HEAP_BYTES;
        long direct = BASE_DIRECT_BYTES;
        for (Settings settings : namespaces) {
            MemoryEstimate estimate = of(Quotas.from(settings));
            heap += estimate.heapBytes;
            direct += estimate.directBytes;
        }
        return new MemoryEstimate(heap, direct);
    }

    /**
     * Compares this estimate with the JVM's memory limits.
     *
     * @param heap the maximum heap size in bytes ({@code -Xmx})
     * @param direct the maximum direct memory in bytes ({@code -XX:MaxDirectMemorySize}, which defaults to
     *     {@code -Xmx})
     * @return a warning for the operator, or empty if there is enough memory
     */
    public Optional<String> shortage(long heap, long direct) {
        if (heapBytes <= heap && directBytes <= direct) {
            return Optional.empty();
        }
        return Optional.of("the combined quotas of all namespaces may require " + mib(heapBytes) + " MiB of heap and "
                + mib(directBytes) + " MiB of direct memory, but the JVM has " + mib(heap) + " MiB of heap and "
                + mib(direct)
                + " MiB of direct memory; raise the JVM's limits (-Xmx, -XX:MaxDirectMemorySize in JAVA_OPTS),"
                + " or lower quota-connections,"
                + " quota-call-memory, quota-buffered-bytes, quota-metadata or quota-node-ids");
    }

    /** Converts bytes to MiB, rounding up. */
    private static long mib(long bytes) {
        return (bytes + MIB - 1) / MIB;
    }
}
