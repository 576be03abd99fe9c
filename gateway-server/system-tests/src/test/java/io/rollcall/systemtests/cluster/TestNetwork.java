package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Hosts in network namespaces of this machine, on a bridge of their own. Needs root and iproute2. The addresses are of the range
 * for tests (RFC 2544), and nothing is routed beyond the bridge.
 *
 * <pre>
 *   hosts .1 .2 .3 ──veth──▶ bridge: .252 the test, .253 its balancer, .254 etcd
 * </pre>
 */
final class TestNetwork implements AutoCloseable {
    private final long pid = ProcessHandle.current().pid();
    private final String bridge = "rc" + pid;
    private final String prefix = "198.18." + pid % 256 + ".";
    private final List<Host> hosts = new ArrayList<>();

    TestNetwork() throws IOException, InterruptedException {
        Tool.requireRoot("creating network namespaces");
        // Without an address of its own a bridge takes that of a host, and changes it when the host is cut off.
        ip("link add " + bridge + " address 02:00:00:00:00:fd up type bridge");
        for (String address : List.of(prefix + 252, balancerAddress(), etcdAddress())) {
            ip("address add " + address + "/24 dev " + bridge);
        }
    }

    String balancerAddress() {
        return prefix + 253;
    }

    String etcdAddress() {
        return prefix + 254;
    }

    Host add() throws IOException, InterruptedException {
        Host host = new Host(hosts.size() + 1);
        ip("netns add " + host.name);
        ip("link add " + host.name + " up master " + bridge + " type veth peer name eth0 netns " + host.name);
        hosts.add(host);
        ip("-n " + host.name + " address add " + host.address + "/24 dev eth0");
        ip("-n " + host.name + " link set eth0 up");
        ip("-n " + host.name + " link set lo up");
        return host;
    }

    /** A host. Where it is cut off, packets are lost, and no connection is reset. */
    final class Host {
        private final String name;
        private final String address;

        private Host(int number) {
            name = bridge + "-" + number;
            address = prefix + number;
        }

        String address() {
            return address;
        }

        /** Returns the command that runs a program there. */
        List<String> exec() {
            return List.of(Tool.IP.path(), "netns", "exec", name);
        }

        void cutOff(boolean isCut) throws IOException, InterruptedException {
            ip("link set " + name + (isCut ? " nomaster" : " master " + bridge));
        }

        void cutOffFromEtcd(boolean isCut) throws IOException, InterruptedException {
            cutOffFrom(etcdAddress(), isCut);
        }

        void cutOffFromOtherHosts(boolean isCut) throws IOException, InterruptedException {
            for (Host other : hosts) {
                if (other != this) {
                    cutOffFrom(other.address, isCut);
                }
            }
        }

        private void cutOffFrom(String other, boolean isCut) throws IOException, InterruptedException {
            ip("-n " + name + " route " + (isCut ? "add" : "del") + " blackhole " + other);
        }
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        try (ChildProcess ip = ChildProcess.command(List.of((Tool.IP.path() + " " + arguments).split(" ")), Map.of())) {
            assertThat(ip.exitCode()).as("ip %s: %s", arguments, ip.lines()).isZero();
        }
    }

    /** Call it when nothing uses its addresses any more. */
    @Override
    public void close() throws IOException, InterruptedException {
        for (Host host : hosts) {
            ip("link del " + host.name);
            ip("netns del " + host.name);
        }
        ip("link del " + bridge);
    }
}
