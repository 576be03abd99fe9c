package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import java.net.ProxySelector;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyVariablesTest {
    private final ProxySelector original = ProxySelector.getDefault();

    @AfterEach
    void restore() {
        ProxySelector.setDefault(original);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http_proxy=http://a:1/                                     | gateway     | a:1
            http_proxy=http://a:1 https_proxy=http://b                 | gateway_1   | b:443
            https_proxy=http://b:2 grpc_proxy=http://[::1]:3           | localhost   | [::1]:3
            http_proxy=http://a:1 https_proxy=                         | gateway     |
            HTTPS_PROXY=http://a:1                                     | gateway     | a:1
            HTTPS_PROXY=http://a:1 http_proxy=http://b:2               | gateway     | a:1
            HTTPS_PROXY=http://a:1 https_proxy=http://b:2              | gateway     | b:2
            HTTPS_PROXY=http://a:1 https_proxy=                        | gateway     |
            HTTPS_PROXY=http://a:1 grpc_proxy=                         | gateway     |
            HTTPS_PROXY=http://a:1 no_proxy=gateway                    | gateway     |
            https_proxy=http://a:1 NO_PROXY=gateway                    | gateway     |
            HTTPS_PROXY=http://a:1 NO_PROXY=gateway no_proxy=x         | gateway     | a:1
            HTTPS_PROXY=http://a:1 NO_PROXY=*                          | gateway     |
            HTTP_PROXY=http://a:1                                      | gateway     |
            https_proxy=http://a:1 no_proxy=x,.Example                 | gw.examplE  |
            https_proxy=http://a:1 no_proxy=,x,*,10.0.0.0/8            | gateway     | a:1
            https_proxy=http://a:1 no_proxy=10.0.0.0/8                 | 10.1.2.3    |
            https_proxy=http://a:1 no_proxy=10.0.0.0/16                | 10.1.2.3    | a:1
            https_proxy=http://a:1 no_proxy=fd00::/8                   | fd00::7     |
            https_proxy=http://a:1 no_proxy=gateway no_grpc_proxy=x    | gateway     | a:1
            """)
    void theVariables_selectTheProxyAsInThePythonClient(String variables, String host, String proxy) {
        ProxyVariables.install(Stream.of(variables.split(" "))
                .map(it -> it.split("=", 2))
                .collect(Collectors.toMap(it -> it[0], it -> it[1])));

        assertThat(Route.to(new HostPort(host, 8090)).proxy().map(HostPort::toString))
                .isEqualTo(Optional.ofNullable(proxy));
    }

    @Test
    void anUnsupportedUrl_isReportedWithoutItsPassword() {
        assertThatThrownBy(() -> ProxyVariables.install(Map.of("https_proxy", "socks5://ana:sesame@a:1")))
                .hasMessage("expected: http://[USER:PASSWORD@]HOST:PORT");
    }
}
