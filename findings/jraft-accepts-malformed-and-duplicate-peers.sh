#!/usr/bin/env bash
# This script tests Configuration.parse and JRaftUtils.getConfiguration in com.alipay.sofa:jraft-core 1.4.1. Both
# methods parse the list of a Raft group's initial peers.
#
# Expected: parse returns false for a malformed peer, and a peer that is listed twice counts once.
# Observed: a malformed peer is dropped, and parse returns true. For example, suppose that a node's list contains the
# node itself and one other peer, whose port is missing. The node then bootstraps a separate single-node group and
# becomes that group's leader. Also, a peer that is listed twice counts twice. If a node's list contains only two copies
# of the node's own address, the node therefore never reaches a majority.
# Workaround: before starting the node, check that the number of distinct peers is the intended number.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
maven_jars com.alipay.sofa:jraft-core:1.4.1 org.slf4j:slf4j-nop:1.7.36

cat >Seen.java <<'END'
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

public class Seen {
    private static final int ELECTION_TIMEOUT_MS = 200;

    public static void main(String[] args) throws Exception {
        System.out.println("10.0.0.1:8081,10.0.0.2 parses: " + new Configuration().parse("10.0.0.1:8081,10.0.0.2"));
        bootstrap("SELF,127.0.0.1");
        bootstrap("SELF,SELF");
        System.exit(0);
    }

    /** Starts a node with these initial peers, and gives it 20 election timeouts to become the leader. */
    private static void bootstrap(String peers) throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        String self = "127.0.0.1:" + port;
        Path data = Files.createTempDirectory(Path.of("."), "node");
        NodeOptions options = new NodeOptions();
        options.setInitialConf(JRaftUtils.getConfiguration(peers.replace("SELF", self)));
        options.setElectionTimeoutMs(ELECTION_TIMEOUT_MS);
        options.setLogUri(data + "/log");
        options.setRaftMetaUri(data + "/meta");
        options.setFsm(new StateMachineAdapter() {
            @Override
            public void onApply(Iterator tasks) {
                tasks.forEachRemaining(task -> {});
            }
        });
        RaftGroupService group = new RaftGroupService("group", PeerId.parsePeer(self), options);
        Node node = group.start();
        for (int i = 0; i < 20 && !node.isLeader(); i++) {
            Thread.sleep(ELECTION_TIMEOUT_MS);
        }
        System.out.println(peers + ": " + options.getInitialConf().size() + " peers, leader: " + node.isLeader());
        group.shutdown();
        group.join();
    }
}
END
expect "$(java -cp 'lib/*' Seen.java 2>java.log)" <<'END'
10.0.0.1:8081,10.0.0.2 parses: true
SELF,127.0.0.1: 1 peers, leader: true
SELF,SELF: 2 peers, leader: false
END
