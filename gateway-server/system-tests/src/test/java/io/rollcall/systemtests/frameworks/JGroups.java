package io.rollcall.systemtests.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.systemtests.harness.JvmSetup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;

/** Runs a JGroups channel from an XML stack. */
final class JGroups implements Framework {
    private static final String STACK = """
            <config xmlns="urn:org:jgroups">
              <TCP bind_addr="127.0.0.1" bind_port="0" port_range="0" diag.enabled="false"
                   enable_suspect_events="true"/>
              <DISCARD use_gui="false"/>
              %s
              <MERGE3 min_interval="500" max_interval="2s"/>
              <FD_ALL3 timeout="20s" interval="2s"/>
              <VERIFY_SUSPECT2/>
              <BARRIER/>
              <pbcast.NAKACK2 use_mcast_xmit="false"/>
              <UNICAST3/>
              <pbcast.STABLE/>
              <pbcast.GMS print_local_addr="false"/>
              <RSVP timeout="5s"/>
              <pbcast.STATE_TRANSFER/>
            </config>
            """;

    @Override
    public ChannelMember start(int id, Map<String, String> settings, Path storage) throws Exception {
        return new ChannelMember(rollcallPing(settings, "")).connect();
    }

    static String rollcallPing(Map<String, String> settings, String attributes) {
        return settings.entrySet().stream()
                .map(setting -> setting.getKey().replace('-', '_') + "=\"" + setting.getValue() + "\" ")
                .collect(Collectors.joining("", "<io.rollcall.jgroups.ROLLCALL_PING ", attributes + "/>"));
    }

    /** The cluster id is a random value of the member that created the cluster, which joiners get as their state. */
    static final class ChannelMember implements Member, Receiver {
        final JChannel channel;
        private volatile String clusterId = "";

        /**
         * @param port the port to bind, or 0 for a free one
         * @param discovery the XML element of the discovery protocol
         */
        ChannelMember(String discovery) throws Exception {
            channel = new JChannel(
                    new ByteArrayInputStream(STACK.formatted(discovery).getBytes(UTF_8)));
        }

        ChannelMember connect() throws Exception {
            clusterId = UUID.randomUUID().toString();
            try {
                channel.setReceiver(this).connect("scenarios", null, JvmSetup.TIMEOUT.toMillis());
            } catch (Exception e) {
                channel.close();
                throw e;
            }
            return this;
        }

        @Override
        public String clusterId() {
            return clusterId;
        }

        @Override
        public int memberCount() {
            View view = channel.getView();
            return view == null ? 0 : view.size();
        }

        @Override
        public boolean isLeader() {
            View view = channel.getView();
            return view != null && view.getCoord().equals(channel.getAddress());
        }

        /** Sends a message that every member must acknowledge. */
        @Override
        public void serve() throws Exception {
            channel.send(new BytesMessage(null, PAYLOAD.getBytes(UTF_8)).setFlag(Message.Flag.RSVP));
        }

        @Override
        public void getState(OutputStream output) throws IOException {
            output.write(clusterId.getBytes(UTF_8));
        }

        @Override
        public void setState(InputStream input) throws IOException {
            clusterId = new String(input.readAllBytes(), UTF_8);
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
