package io.rollcall.ratis;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "raft.rpc.type, NETTY",
        "raft.grpc.server.host, missing",
        "raft.grpc.server.host, 0.0.0.0",
        "raft.grpc.server.host, ::",
        "raft.grpc.server.port, missing",
        "raft.grpc.client.port, 6001",
        "raft.grpc.admin.port, 6001",
        "raft.server.storage.dir, missing",
        "raft.server.storage.dir, '/a,/b'"
    })
    void anUnsupportedSetting_isRefusedWithItsName(String key, String value) {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "10.0.0.1");
        properties.set("raft.grpc.server.port", "6000");
        properties.set("raft.server.storage.dir", "/a");
        if (value.equals("missing")) {
            properties.unset(key);
        } else {
            properties.set(key, value);
        }

        assertThatIllegalArgumentException()
                .isThrownBy(() -> RatisMember.start(properties, _ -> new BaseStateMachine()))
                .withMessageStartingWith(key + ": " + value + " (expected: ");
    }
}
