package io.rollcall.demo;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.conf.ConfiguratorFactory;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.ProtocolStackConfigurator;

/** A member of a JGroups cluster in which every member broadcasts its name, and counts the messages of each sender. */
final class JGroupsBroadcast implements Workload {
    private final JChannel channel;
    private final Map<String, Integer> received = new ConcurrentHashMap<>();

    /** Blocks until the node has created or joined the cluster. */
    JGroupsBroadcast(Path credentials, String targets, int port) throws Exception {
        Map<String, Map<String, String>> attributes = Map.of(
                "TCP", Map.of("bind_port", Integer.toString(port)),
                "io.rollcall.jgroups.ROLLCALL_PING", Map.of("credentials", credentials.toString(), "targets", targets));
        ProtocolStackConfigurator stack = ConfiguratorFactory.getStackConfigurator("demo-stack.xml");
        for (ProtocolConfiguration protocol : stack.getProtocolStack()) {
            protocol.getProperties().putAll(attributes.getOrDefault(protocol.getProtocolName(), Map.of()));
        }
        channel = new JChannel(stack).name(credentials.getFileName().toString());
        channel.setReceiver(new Receiver() {
            @Override
            public void receive(Message message) {
                received.merge(message.getObject(), 1, Integer::sum);
            }
        });
        try {
            channel.connect("demo");
        } catch (Exception e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public boolean isRunning() {
        return channel.isConnected();
    }

    @Override
    public boolean isLeader() {
        View view = channel.getView();
        return view != null && view.getCoord().equals(channel.getAddress());
    }

    @Override
    public void step() throws Exception {
        channel.send(null, channel.getName());
    }

    @Override
    public String report() {
        View view = channel.getView();
        return "the view has " + (view == null ? 0 : view.size()) + " members; broadcasts received: "
                + new TreeMap<>(received);
    }

    @Override
    public void close() {
        channel.close();
    }
}
