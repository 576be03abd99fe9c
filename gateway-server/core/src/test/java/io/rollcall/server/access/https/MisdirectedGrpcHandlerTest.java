package io.rollcall.server.access.https;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the encoding of the {@code grpc-message} trailer. */
class MisdirectedGrpcHandlerTest {

    @Test
    void message_isPercentEncoded() {
        assertThat(MisdirectedGrpcHandler.percentEncode("nodes connect to host:8090"))
                .isEqualTo("nodes connect to host:8090");
        assertThat(MisdirectedGrpcHandler.percentEncode("[fe80::1%lo]\r\nmü")).isEqualTo("[fe80::1%25lo]%0D%0Am%C3%BC");
    }
}
