package io.rollcall.server.access.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.KeySets;
import io.rollcall.server.testing.RecordingIdentityListener;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class KeySetReporterTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final String SECRET = "{\"kty\":\"oct\",\"kid\":\"s\",\"k\":\"AAAA\"}";
    private static final String UNKNOWN = "{\"kty\":\"AKP\",\"kid\":\"pq\"}";

    private final RecordingIdentityListener listener = new RecordingIdentityListener();
    private final Alarms alarms = new Alarms(new TestClock(Instant.EPOCH), _ -> {});
    private final KeySetReporter reporter = new KeySetReporter(alarms, listener);

    private static TokenKeys read(String json) {
        return new KeySetReader("RS256").parse("here", json);
    }

    private static TokenKeys only(String key) {
        return read("{\"keys\":[" + key + "]}");
    }

    private static TokenKeys with(String key) {
        return read(KeySets.spireDiscovery().json().replace("\"keys\":[", "\"keys\":[" + key + ","));
    }

    @Test
    void ignoredKeys_areReportedOnce_andAgainWhenTheyChange() {
        reporter.report(ALPHA, with(UNKNOWN));
        reporter.report(ALPHA, with(UNKNOWN));
        reporter.report(ALPHA, read(KeySets.keycloak().json()));

        assertThat(listener.events())
                .containsExactly(
                        "alpha uses 2 keys and ignores 1: [key 'pq': unsupported kty 'AKP' (expected EC or RSA)]",
                        "alpha uses 1 keys and ignores 1: [key 'k-enc': the key is not for verifying tokens: its 'use' parameter is 'enc']");
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aKeySetWithOnlyUnusableKeys_raisesAnAlarm_butAnEmptySetDoesNot() {
        reporter.report(ALPHA, read("{\"keys\":[]}"));
        assertThat(alarms.all()).isEmpty();
        assertThat(listener.events()).isEmpty();

        reporter.report(ALPHA, only(UNKNOWN));
        assertThat(alarms.all()).extracting(Alarm::problem).containsExactly("the JWKS contains no usable key");

        reporter.report(ALPHA, with(UNKNOWN));
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void aSecretKey_raisesAnAlarm_untilItIsRemoved() {
        reporter.report(ALPHA, with(SECRET));
        assertThat(alarms.all()).extracting(Alarm::problem).containsExactly("the JWKS contains a secret key");

        reporter.report(ALPHA, read(KeySets.spireDiscovery().json()));
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void removingANamespace_clearsItsAlarmAndReportedState() {
        reporter.report(ALPHA, only(UNKNOWN));
        reporter.forget(ALPHA);
        assertThat(alarms.all()).isEmpty();

        reporter.report(ALPHA, only(UNKNOWN));
        assertThat(listener.events()).hasSize(2);
    }
}
