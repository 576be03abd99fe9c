package io.rollcall.server.access.limits;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.system.JvmMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * An estimate of the memory that the gateway needs if every namespace uses its full quotas. Immutable.
 *
 * <pre>
 *   heap per namespace            = quota-call-memory
 *                                 + quota-buffered-bytes (for requests)
 *                                 + quota-nodes × {@value #NODE_BYTES}
 *                                 + quota-metadata × 4
 *                                 + quota-node-ids × {@value #NODE_ID_BYTES}
 *                                 + {@value #FIXED_BYTES}
 *   direct memory per namespace   = quota-buffered-bytes (for replies)
 *   connections                   = the sum of quota-connections, but at most max-connections
 * </pre>
 *
 * <p>Each connection needs heap and native memory, and the gateway itself needs some memory of each kind.
 *
 * @param heapBytes the required heap memory
 * @param directBytes the required direct memory
 * @param nativeBytes the other memory that the process requires, except for the garbage collector's tables
 */
public record MemoryEstimate(long heapBytes, long directBytes, long nativeBytes) {
    /**
     * The heap per connection. In measurements, an idle connection used 10 KiB with one small client certificate, and
     * 24 KiB with a chain of almost the maximum size. The rest is for the connection's token and header tables.
     */
    static final int CONNECTION_BYTES = 40 << 10;

    /** The memory that the TLS library allocates per connection. The same measurements showed 8 KiB and 22 KiB. */
    static final int CONNECTION_NATIVE_BYTES = 24 << 10;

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

    /** The JVM's memory for classes, compiled code and thread stacks, and SQLite's caches. */
    private static final int BASE_NATIVE_BYTES = 160 << 20;

    /** The tables of the G1 garbage collector are outside the heap, and take about 4% of the heap's size. */
    private static final int HEAP_BYTES_PER_COLLECTOR_BYTE = 24;

    /** The JVM rounds the heap size up by at most this amount. */
    private static final int HEAP_ALIGNMENT = 32 << 20;

    private static final int ADVICE_STEP = 128 << 20;
    private static final int MIB = 1 << 20;

    /**
     * Returns the estimate for the configured quotas. Quotas that were set through the API are not included.
     *
     * @param managed the number of namespaces that the file does not define, for which the default quotas are assumed
     */
    public static MemoryEstimate of(GatewayConfig config, int managed) {
        List<Settings> namespaces = new ArrayList<>(config.namespaceSettings().values());
        namespaces.addAll(Collections.nCopies(managed, config.namespaceDefaults()));
        return of(namespaces, config.get(Setting.MAX_CONNECTIONS));
    }

    static MemoryEstimate of(Collection<Settings> namespaces, int maxConnections) {
        long heap = BASE_HEAP_BYTES;
        long direct = BASE_DIRECT_BYTES;
        long connections = 0;
        for (Settings settings : namespaces) {
            Quotas quotas = Quotas.from(settings);
            heap += quotas.callMemory()
                    + quotas.bufferedBytes()
                    + (long) NODE_BYTES * quotas.registry().nodes()
                    + METADATA_FACTOR * quotas.registry().metadataBytes()
                    + (long) NODE_ID_BYTES * quotas.registry().nodeIds()
                    + FIXED_BYTES;
            direct += quotas.bufferedBytes();
            connections = Math.min(connections + quotas.connections(), maxConnections);
        }
        return new MemoryEstimate(
                heap + CONNECTION_BYTES * connections,
                direct,
                BASE_NATIVE_BYTES + CONNECTION_NATIVE_BYTES * connections);
    }

    /**
     * Returns the direct memory that the process can use without exceeding its total memory, but at least the amount
     * that the quotas require. The JVM's own limit equals the heap size, which usually does not fit in a container.
     */
    public long directBudget(JvmMemory jvm) {
        return Math.max(directBytes, jvm.total() - totalWithoutDirect(jvm.heap()));
    }

    /**
     * Compares this estimate with the JVM's memory limits.
     *
     * @param direct the maximum size of the network buffers in bytes
     * @return the warnings for the operator, or an empty list if there is enough memory
     */
    public List<String> shortages(JvmMemory jvm, long direct) {
        List<String> warnings = new ArrayList<>();
        long total = totalWithoutDirect(jvm.heap()) + directBytes;
        if (heapBytes > jvm.usableHeap()) {
            warnings.add(shortage(heapBytes, "of heap", jvm.usableHeap()) + sizeAdvice());
        } else if (total > jvm.total()) {
            warnings.add(shortage(total, "of memory with a heap of " + mib(jvm.heap()) + " MiB", jvm.total())
                    + "the kernel may therefore kill the gateway; " + sizeAdvice());
        }
        if (directBytes > direct) {
            // Network buffers get three quarters of the direct memory.
            warnings.add(shortage(directBytes, "of direct memory", direct) + "pass -XX:MaxDirectMemorySize="
                    + mib(directBytes * 4 / 3) + "m in JAVA_OPTS, or lower quota-buffered-bytes");
        }
        return warnings;
    }

    private long totalWithoutDirect(long heap) {
        return heap + heap / HEAP_BYTES_PER_COLLECTOR_BYTE + nativeBytes;
    }

    private static String shortage(long required, String kind, long available) {
        return "the combined quotas of all namespaces may require " + mib(required) + " MiB " + kind + ", but only "
                + available / MIB + " MiB are available; ";
    }

    /** Recommends sizes that are sufficient with either of the garbage collectors that the JVM selects by default. */
    private String sizeAdvice() {
        long heap = roundUp(heapBytes * 30 / 29);
        // The shipped JVM options give two thirds of the memory limit to the heap.
        long limit = roundUp(heap * 3 / 2);
        while (totalWithoutDirect(limit * 2 / 3 + HEAP_ALIGNMENT) + directBytes > limit) {
            limit += ADVICE_STEP;
        }
        return "give the gateway's container a memory limit of " + mib(limit) + " MiB, or pass -Xmx" + mib(heap)
                + "m in JAVA_OPTS on a machine with that much memory, or lower quota-connections, quota-call-memory,"
                + " quota-buffered-bytes, quota-metadata or quota-node-ids";
    }

    private static long roundUp(long bytes) {
        return (bytes + ADVICE_STEP - 1) / ADVICE_STEP * ADVICE_STEP;
    }

    /** Converts bytes to MiB, rounding up. */
    private static long mib(long bytes) {
        return (bytes + MIB - 1) / MIB;
    }
}
