package io.rollcall.server.access.admission;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.rollcall.v1.GatewayProto;
import io.rollcall.v1.Traffic;
import java.util.HashMap;
import java.util.Map;

/**
 * Classifies each gRPC method as a write, a read or a heartbeat for the purpose of quotas, based on the method's
 * {@code traffic} option in the proto file. The classification also applies under the legacy service name, which has no
 * package prefix. Methods of other services (health, reflection) count as reads. Immutable.
 *
 * <p>By convention, only services, interceptors and message converters depend on generated protobuf code. This class is
 * an exception, because it has to read the {@code traffic} option from the generated descriptors.
 */
public final class MethodTraffic {
    private static final String SERVICE = "GatewayService";

    private final Map<String, Traffic> byName = new HashMap<>();

    /** @throws IllegalStateException if a GatewayService method does not declare the {@code traffic} option */
    public MethodTraffic() {
        ServiceDescriptor service = GatewayProto.getDescriptor().findServiceByName(SERVICE);
        for (MethodDescriptor method : service.getMethods()) {
            Traffic traffic = method.getOptions().getExtension(GatewayProto.traffic);
            if (traffic == Traffic.TRAFFIC_UNSPECIFIED) {
                throw new IllegalStateException(
                        method.getFullName() + " has no 'traffic' option; declare the option in the proto file");
            }
            byName.put(service.getFullName() + "/" + method.getName(), traffic);
            byName.put(SERVICE + "/" + method.getName(), traffic);
        }
    }

    /** Returns whether the method counts as a write. */
    public boolean isWrite(io.grpc.MethodDescriptor<?, ?> method) {
        return of(method) == Traffic.TRAFFIC_CHANGE;
    }

    Traffic of(io.grpc.MethodDescriptor<?, ?> method) {
        return byName.getOrDefault(method.getFullMethodName(), Traffic.TRAFFIC_READ);
    }
}
