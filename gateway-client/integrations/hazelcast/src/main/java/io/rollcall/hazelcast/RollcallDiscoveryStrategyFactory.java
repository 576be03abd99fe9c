package io.rollcall.hazelcast;

import com.hazelcast.config.properties.PropertyDefinition;
import com.hazelcast.config.properties.PropertyTypeConverter;
import com.hazelcast.config.properties.SimplePropertyDefinition;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.DiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryStrategyFactory;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the {@link RollcallDiscoveryStrategy} of a member or a client. Hazelcast loads this class as a service. */
public final class RollcallDiscoveryStrategyFactory implements DiscoveryStrategyFactory {
    @Override
    public Class<? extends DiscoveryStrategy> getDiscoveryStrategyType() {
        return RollcallDiscoveryStrategy.class;
    }

    /** Declares every setting as optional, because the Rollcall client validates them with more helpful messages. */
    @Override
    public Collection<PropertyDefinition> getConfigurationProperties() {
        return Stream.of("credentials", "targets", "server-name", "join-token", "kubernetes-token-file", "exit-jvm")
                .<PropertyDefinition>map(name -> new SimplePropertyDefinition(name, true, PropertyTypeConverter.STRING))
                .toList();
    }

    /** @param localMember the member that is starting, or null in a client */
    @Override
    @SuppressWarnings("rawtypes") // Hazelcast's interface uses the raw type.
    public DiscoveryStrategy newDiscoveryStrategy(
            @Nullable DiscoveryNode localMember, ILogger logger, Map<String, Comparable> properties) {
        return localMember == null ? new ClientDiscovery(logger, properties) : new MemberDiscovery(logger, properties);
    }
}
