package io.rollcall.server.base.alarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmsTest {
    @Test
    void anAlarm_hasNoControlCharacters() {
        Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});

        alarms.raise(Subject.of(AlarmType.PEERS), "CN=a\u001Bb", "c\nd", "e\u202Ef");

        Alarm alarm = alarms.all().getFirst();
        assertThat(List.of(alarm.problem(), alarm.consequence(), alarm.remedy()))
                .containsExactly("CN=a?b", "c d", "e?f");
    }
}
