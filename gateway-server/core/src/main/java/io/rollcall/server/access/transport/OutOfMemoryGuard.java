package io.rollcall.server.access.transport;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.rollcall.server.base.threads.OutOfMemory;

/**
 * Wraps gRPC callbacks so that the process exits if a callback runs out of heap memory. Stream tracer factories and
 * transport filters run outside the interceptors. If such a factory or filter throws, gRPC silently closes the
 * connection, which would hide the out-of-memory error.
 */
final class OutOfMemoryGuard {
    private OutOfMemoryGuard() {}

    static ServerStreamTracer.Factory around(ServerStreamTracer.Factory tracers) {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
                try {
                    return tracers.newServerStreamTracer(fullMethodName, headers);
                } catch (RuntimeException | Error e) {
                    OutOfMemory.exitOrRefuse(e); // Exits if the heap is exhausted.
                    throw e;
                }
            }
        };
    }

    static ServerTransportFilter around(ServerTransportFilter connections) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                try {
                    return connections.transportReady(attributes);
                } catch (RuntimeException | Error e) {
                    OutOfMemory.exitOrRefuse(e); // Exits if the heap is exhausted.
                    throw e;
                }
            }

            @Override
            public void transportTerminated(Attributes attributes) {
                try {
                    connections.transportTerminated(attributes);
                } catch (RuntimeException | Error e) {
                    OutOfMemory.exitOrRefuse(e); // Exits if the heap is exhausted.
                    throw e;
                }
            }
        };
    }
}
