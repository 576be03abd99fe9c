package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Simulates hosts with Linux network namespaces that are attached to a dedicated bridge. Requires root and iproute2.
 * The addresses are in the benchmarking range of RFC 2544, and nothing is routed beyond the bridge. The last byte of
 * each address is:
 *
 * <pre>
 *   1, 2, 3, …   the simulated hosts, each attached to the bridge by a veth pair
 *   101, 102, …  the same hosts, while their addresses are changed
 *   252          the test process, on the bridge itself
 *   253          the load balancer, on the bridge itself
 *   254          etcd, on the bridge itself
 * </pre>
 */
public final class TestNetwork implements AutoCloseable {
    private final long pid = ProcessHandle.current().pid();
    private final String bridge = "rc" + pid;
    private final String prefix = "198.18." + pid % 256 + ".";
    private final List<Host> hosts = new ArrayList<>();

    public TestNetwork() throws IOException, InterruptedException {
        Tool.requireRoot("creating network namespaces");
        // Give the bridge a fixed MAC address. By default, a bridge borrows the MAC address of an attached interface,
        // so its address could change when a host is disconnected.
        ip("link add " + bridge + " address 02:00:00:00:00:fd up type bridge");
        for (String address : List.of(prefix + 252, balancerAddress(), etcdAddress())) {
            ip("address add " + address + "/24 dev " + bridge);
        }
    }

    public String balancerAddress() {
        return prefix + 253;
    }

    public String etcdAddress() {
        return prefix + 254;
    }

    public Host add() throws IOException, InterruptedException {
        Host host = new Host(hosts.size() + 1);
        ip("netns add " + host.name);
        ip("link add " + host.name + " up master " + bridge + " type veth peer name eth0 netns " + host.name);
        hosts.add(host);
        ip("-n " + host.name + " address add " + host.address + "/24 dev eth0");
        ip("-n " + host.name + " link set eth0 up");
        ip("-n " + host.name + " link set lo up");
        return host;
    }

    /**
     * A simulated host. When a test cuts the host off from the network, the host's packets are silently dropped and its
     * connections are not reset.
     */
    public final class Host {
        private final String name;
        private final String address;
        private final String otherAddress;

        private Host(int number) {
            name = bridge + "-" + number;
            address = prefix + number;
            otherAddress = prefix + (100 + number);
        }

        public String address() {
            return address;
        }

        /** Returns the command prefix that runs a program on this host. */
        public List<String> exec() {
            return List.of(Tool.IP.path(), "netns", "exec", name);
        }

        public void cutOff(boolean isCut) throws IOException, InterruptedException {
            ip("link set " + name + (isCut ? " nomaster" : " master " + bridge));
        }

        /** Removes the host's address, as when a laptop leaves its network. */
        public void removeAddress() throws IOException, InterruptedException {
            ip("-n " + name + " address flush to " + address);
        }

        /** Replaces the host's address with another one, or restores it. */
        public void changeAddress(boolean isChanged) throws IOException, InterruptedException {
            ip("-n " + name + " -4 address flush dev eth0");
            ip("-n " + name + " address add " + (isChanged ? otherAddress : address) + "/24 dev eth0");
        }

        public void cutOffFromEtcd(boolean isCut) throws IOException, InterruptedException {
            cutOffFrom(etcdAddress(), isCut);
        }

        public void cutOffFromOtherHosts(boolean isCut) throws IOException, InterruptedException {
            for (Host other : hosts) {
                if (other != this) {
                    cutOffFrom(other.address, isCut);
                }
            }
        }

        public void cutOffFrom(String other, boolean isCut) throws IOException, InterruptedException {
            ip("-n " + name + " route " + (isCut ? "add" : "del") + " blackhole " + other);
        }
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        try (ChildProcess ip = ChildProcess.command(List.of((Tool.IP.path() + " " + arguments).split(" ")), Map.of())) {
            assertThat(ip.exitCode()).as("ip %s: %s", arguments, ip.lines()).isZero();
        }
    }

    /** Deletes the network. Call this only after everything that uses its addresses has stopped. */
    @Override
    public void close() throws IOException, InterruptedException {
        for (Host host : hosts) {
            ip("link del " + host.name);
            ip("netns del " + host.name);
        }
        ip("link del " + bridge);
    }
}
