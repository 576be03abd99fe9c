package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdExceptionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PERMISSION_DENIED  | etcdserver: permission denied              | true  | false
            NOT_FOUND          | etcdserver: requested lease not found      | true  | false
            RESOURCE_EXHAUSTED | etcdserver: too many requests              | true  | false
            RESOURCE_EXHAUSTED | grpc: received message larger than max (3) | true  | false
            RESOURCE_EXHAUSTED | etcdserver: mvcc: database space exceeded  | false | false
            RESOURCE_EXHAUSTED | Bandwidth exhausted                        | false | true
            UNIMPLEMENTED      | HTTP status code 404                       | false | true
            UNAVAILABLE        | etcdserver: request timed out              | false | true
            """)
    void d2_onlyEtcdsOwnRefusals_proveThatAWriteFailed(
            Status.Code code, String description, boolean isDefinite, boolean mayBeInFlight) {
        EtcdException failure =
                EtcdException.of(code.toStatus().withDescription(description).asRuntimeException());
        assertThat(failure.isDefinite()).isEqualTo(isDefinite);
        assertThat(failure.mayBeInFlight()).isEqualTo(mayBeInFlight);
    }

    @ParameterizedTest
    @CsvSource({"etcdserver: leader changed, false", "etcdserver: no leader, true", "io exception, true"})
    void r2_aChangeOfLeader_causesNoFailover(String description, boolean needsFailover) {
        EtcdException failure =
                EtcdException.of(Status.UNAVAILABLE.withDescription(description).asRuntimeException());

        assertThat(failure.needsFailover()).isEqualTo(needsFailover);
        assertThat(failure.isDefinite()).isFalse();
    }
}
