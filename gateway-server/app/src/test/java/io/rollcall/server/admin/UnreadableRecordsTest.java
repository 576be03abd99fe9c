package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.admin.RecordFixturesTest.Sample;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts a gateway on the fixtures of its own records. Another gateway then writes records with an unknown field. */
@Tag("e2e")
class UnreadableRecordsTest extends GatewayConsoleTest {
    @Override
    void prepare() {
        super.prepare();
        RecordFixturesTest.samples().stream()
                .filter(sample -> !sample.kind().belongsToNamespace())
                .forEach(sample -> store.put(sample.kind(), sample.key(), sample.json()));
    }

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @Test
    void d3_aStoredCredential_worksUntilItsRecordBecomesUnreadable() throws IOException {
        for (Kind kind : List.of(Kind.COOKIE_KEY, Kind.METRICS_TOKEN, Kind.UPTIME, Kind.GATEWAY_CA)) {
            assertThat(fixture.records(kind))
                    .as("the gateway uses the fixture's key of %s", kind)
                    .hasSize(1);
        }
        assertRefusedAfterChange(Kind.API_TOKEN, fixture.newBrowser(), "Authorization", "Bearer fake-api-token");
        assertRefusedAfterChange(Kind.SESSION, fixture.signedIn("erin", "viewer"));
        assertRefusedAfterChange(Kind.ACCOUNT, fixture.signedIn("frank", "viewer"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "UPTIME"})
    void d3_anUnreadableRecordOfTheGateway_raisesAnAlarm_untilItIsReadableAgain(Kind kind) throws IOException {
        Subject alarm = Subject.of(AlarmType.RECORD_DAMAGED);
        Map<String, String> intact = Map.copyOf(fixture.records(kind));

        intact.forEach((key, json) -> store.put(kind, key, new Sample(kind, key, json).withUnknownField()));
        store.notifyListeners();
        Waiting.await().until(() -> fixture.gateway.alarms.isActive(alarm));
        assertThat(fixture.gateway.alarms.all())
                .anyMatch(active -> active.problem().contains(kind.name()));

        intact.forEach((key, json) -> store.put(kind, key, json));
        store.notifyListeners();
        Waiting.await().until(() -> !fixture.gateway.alarms.isActive(alarm));
    }

    private void assertRefusedAfterChange(Kind kind, Browser browser, String... headers) {
        assertThat(browser.get("/api/v1/namespaces", headers).statusCode()).isEqualTo(200);

        fixture.records(kind)
                .forEach((key, json) -> store.put(kind, key, new Sample(kind, key, json).withUnknownField()));
        store.notifyListeners();

        assertThat(browser.get("/api/v1/namespaces", headers).statusCode())
                .as("%s", kind)
                .isEqualTo(401);
    }

    @Test
    void d3_anUnreadableRecord_stopsOnlyItsNamespace_untilThatIsDeleted() throws IOException {
        String token = "Bearer " + fixture.createToken("cleanup", "administrator");
        Registry registry = fixture.gateway.registry;
        Map<NamespaceName, Sample> samples = new HashMap<>();
        for (Sample sample : RecordFixturesTest.samples()) {
            NamespaceName name = new NamespaceName("kind-" + sample.kind().ordinal());
            if (sample.kind().belongsToNamespace()
                    && !sample.kind().isHistory()
                    && samples.putIfAbsent(name, sample) == null) {
                new TestEnrollment(fixture).create(name.value());
                Waiting.await().until(() -> registry.find(name).isPresent());

                store.put(sample.kind(), sample.key().replaceFirst("[^/]+", name.value()), sample.withUnknownField());
                store.notifyListeners();

                assertThatThrownBy(() -> registry.of(name), "%s", sample).hasMessageContaining("damaged");
            }
        }
        assertThat(registry.find(new NamespaceName("alpha"))).isPresent();

        for (NamespaceName name : samples.keySet()) {
            Waiting.await()
                    .untilAsserted(() -> assertThat(fixture.gateway.alarms.all())
                            .map(Alarm::subject)
                            .contains(Subject.of(AlarmType.NAMESPACE_DAMAGED, name)));
            String body = "{\"confirm\": \"" + name + "\"}";
            assertThat(fixture.newBrowser()
                            .sendJson("DELETE", "/api/v1/namespaces/" + name, body, "Authorization", token)
                            .statusCode())
                    .isIn(200, 202);
        }
        Waiting.await().until(() -> registry.damaged().isEmpty());
        assertThat(store.content()).doesNotContain("restriction");
    }
}
