package io.rollcall.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TestPortsTest {
    private static final int FIRST_EPHEMERAL_PORT_OF_LINUX = 32_768;

    private final TestPorts ports = new TestPorts();

    @Test
    void aPort_goesNeitherToAnotherProcess_norToTheKernel() throws IOException {
        TestPorts ofAnotherProcess = new TestPorts();
        List<Integer> reserved = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            reserved.add(ports.next());
            reserved.add(ofAnotherProcess.next());
        }

        assertThat(reserved).doesNotHaveDuplicates().allMatch(port -> port < FIRST_EPHEMERAL_PORT_OF_LINUX);
    }

    @Test
    void aPortOfAnUnrelatedServer_isSkipped() throws IOException {
        int taken = ports.next() + 1;
        try (ServerSocket unrelated = new ServerSocket()) {
            if (TestPorts.isFree(taken)) {
                unrelated.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), taken));
            }
            assertThat(ports.next()).isNotEqualTo(taken);
        }
    }
}
