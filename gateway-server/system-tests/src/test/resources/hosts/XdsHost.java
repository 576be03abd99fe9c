package host;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.io.ByteArrayInputStream;
import org.jgroups.JChannel;

/** Creates a JGroups cluster through the adapter, and calls a service through xDS with its own gRPC. */
public class XdsHost {
    private static final String STACK = """
            <config xmlns="urn:org:jgroups">
              <TCP bind_addr="127.0.0.1" bind_port="0" diag.enabled="false"/>
              <io.rollcall.jgroups.ROLLCALL_PING credentials="${credentials}" targets="${targets}"/>
              <pbcast.NAKACK2 use_mcast_xmit="false"/>
              <UNICAST3/>
              <pbcast.STABLE/>
              <pbcast.GMS/>
            </config>
            """;

    public static void main(String[] args) throws Exception {
        try (JChannel cluster = new JChannel(new ByteArrayInputStream(STACK.getBytes())).connect("hosts")) {
            var channel = Grpc.newChannelBuilder("xds:///raft", InsecureChannelCredentials.create()).build();
            var reply = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
            System.out.println("called: " + reply.getStatus());
            Thread.currentThread().join();
        }
    }
}
