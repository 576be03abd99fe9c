package io.rollcall.hazelcast;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.spi.discovery.DiscoveryStrategy;
import com.hazelcast.spi.discovery.impl.DefaultDiscoveryService;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.servicemanager.ServiceDescriptor;
import com.hazelcast.spi.impl.servicemanager.ServiceDescriptorProvider;

/**
 * Gives a member's discovery strategy access to that member, which the discovery SPI does not provide. Hazelcast loads
 * this class as a service of every member, so it needs no configuration. It has no effect on members that do not use
 * {@link RollcallDiscoveryStrategy}.
 *
 * <p><b>Not API.</b> This class is public only for Hazelcast's service loader, and may change in any release.
 */
public final class MemberHook implements ServiceDescriptorProvider, ServiceDescriptor {
    @Override
    public ServiceDescriptor[] createServiceDescriptors() {
        return new ServiceDescriptor[] {this};
    }

    @Override
    public String getServiceName() {
        return "rollcall:discovery";
    }

    /** Hazelcast calls this method before it starts the discovery strategies. An exception fails the member's start. */
    @Override
    public Object getService(NodeEngine engine) {
        Node node = ((NodeEngineImpl) engine).getNode();
        if (node.getDiscoveryService() instanceof DefaultDiscoveryService service) {
            for (DiscoveryStrategy strategy : service.getDiscoveryStrategies()) {
                if (strategy instanceof MemberDiscovery discovery) {
                    discovery.attach(new LocalMember(node));
                }
            }
        }
        return this;
    }
}
