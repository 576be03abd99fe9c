package io.rollcall.server.admin.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortNameTest {
    @ParameterizedTest
    @CsvSource({
        "db-1, db-1",
        "abcdefghijklmnopqrstuvwxyz, abcdefghijklmnopqrstuvwxyz",
        "abcdefghijklmnopqrstuvwxyz0, abcdefghijklmnopq…tuvwxyz0",
        "abcdefghijklmnopqrstuv.org, abcdefghijklmnopqrstuv.org",
        "ip-10-120-112-134.eu-west-1.compute.internal, ip-10-120-112-134…internal",
        "gke-prod-default-pool-8f3a2b1c-x7k2, gke-prod-default-…b1c-x7k2",
        "gke-prod-default-pool-8f3a2b1c-x7k2.c.ml.internal, gke-prod-default-…b1c-x7k2…",
        "[2001:db8:1234:5678:9abc::17]:5000, [2001:db8:1234:56…17]:5000"
    })
    void aLongName_keepsThePartsInWhichMachinesDiffer(String name, String shown) {
        assertThat(Formats.shortName(name)).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource({
        "db-1.example, db-1.example",
        "db-1.example.org, db-1",
        "10.120.112.134, 10.1…112.134",
        "ip-10-120-112-134.eu-west-1.compute.internal, ip-1…112-134",
        "gke-prod-default-pool-8f3a2b1c-x7k2, gke-…1c-x7k2"
    })
    void aNameInADiagram_keepsTheEndOfItsHostName(String name, String shown) {
        assertThat(Formats.diagramName(name)).isEqualTo(shown);
    }
}
