package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.AccountChange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ActionDescriberTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unmute-cluster    | alpha | alpha                          | ''           | sam unmuted the cluster
            mute-cluster      | alpha | alpha for 2h: new disks        | ''           | sam muted the cluster for 2h: new disks
            mute-cluster      | ''    | beta for 2h                    | FORBIDDEN    | sam was not allowed to mute the cluster of beta for 2h
            rotate-ca         | alpha | alpha, immediately             | FAILED       | sam failed to rotate the CA, immediately
            evict-node        | alpha | node/3 of alpha: broken        | ''           | sam evicted node/3 of alpha: broken
            block-certificate | alpha | certificate 1f of alpha/node/7 | ''           | sam blocked a certificate of alpha/node/7
            change-password   | ''    | ''                             | ''           | sam changed their password
            POST /teams       | ''    | ''                             | CROSS_ORIGIN | sam was not allowed to request POST /teams
            """)
    void anAction_readsAsASentence(String name, String namespace, String details, String refusal, String sentence) {
        assertThat(new ActionDescriber(name, namespace, details).sentence("sam", refusal, ""))
                .isEqualTo(sentence);
    }

    @ParameterizedTest
    @EnumSource
    void everyAccountChange_hasAPhrase(AccountChange change) {
        String name = change.action("").name();

        assertThat(new ActionDescriber(name, "", "anna").sentence("sam", "", ""))
                .doesNotContain(name)
                .endsWith(" anna");
    }
}
