package io.rollcall.server.api.xds;

import io.grpc.ServerServiceDefinition;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.ServiceLoader;

/** Serves each namespace's nodes to xDS clients. Implementations are thread-safe. */
public interface XdsApi {
    /** The implementation that is used when the xDS jar is absent. It provides no services. */
    XdsApi NONE = new XdsApi() {
        @Override
        public List<ServerServiceDefinition> services() {
            return List.of();
        }

        @Override
        public XdsStatus status(NamespaceName namespace) {
            return XdsStatus.EMPTY;
        }
    };

    /**
     * Returns the implementation on the class path, or {@link #NONE} if there is none.
     *
     * @throws java.util.ServiceConfigurationError if the implementation cannot be loaded, for example because of a
     *     version mismatch
     */
    static XdsApi find(XdsContext context) {
        return ServiceLoader.load(XdsProvider.class)
                .findFirst()
                .map(provider -> provider.create(context))
                .orElse(NONE);
    }

    /**
     * Returns the gRPC services to add to the node port. These services run behind the same interceptors as all other
     * services.
     */
    List<ServerServiceDefinition> services();

    /** Returns the status of a namespace's xDS clients. */
    XdsStatus status(NamespaceName namespace);
}
