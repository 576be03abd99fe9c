package io.rollcall.server.api.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.expiry.FileExpiry;
import io.rollcall.server.access.expiry.NodeCredentialMonitor;
import io.rollcall.server.access.expiry.NodeExpiry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The metrics for the time until certificates, CRLs and tokens expire. Thread-safe. */
final class ExpiryMetrics {
    /** The number of hex digits of a fingerprint that identify a CA among those in one file. */
    private static final int CA_ID_LENGTH = 16;

    private final FileExpiry files;
    private final NodeCredentialMonitor nodes;
    private final Clock clock;
    private final MultiGauge certificates;
    private final MultiGauge authorities;
    private final MultiGauge crls;
    private final MultiGauge nodeExpiry;
    private final MultiGauge overdueNodes;

    ExpiryMetrics(MeterRegistry meters, FileExpiry files, NodeCredentialMonitor nodes, Clock clock) {
        this.files = files;
        this.nodes = nodes;
        this.clock = clock;
        certificates = seconds(
                meters, "rollcall.certificate.expiry", "one of the gateway's own certificate chains expires", "");
        authorities = seconds(
                meters,
                "rollcall.ca.expiry",
                "a CA expires",
                " The label ca is the start of the CA's SHA-256 fingerprint.");
        crls = seconds(meters, "rollcall.crl.expiry", "the earliest nextUpdate of the CRLs in a file", "");
        nodeExpiry = seconds(
                meters,
                "rollcall.node.credential.expiry",
                "the first certificate or token of a node that is connected to this gateway expires",
                " The value also falls between routine renewals, so alert on rollcall_node_credentials_expiring.");
        overdueNodes = MultiGauge.builder("rollcall.node.credentials.expiring")
                .description("Number of nodes that still use a certificate or token in the last tenth of its lifetime"
                        + " (at most 30 days), or that have stopped responding because it expired.")
                .register(meters);
    }

    private static MultiGauge seconds(MeterRegistry meters, String name, String until, String note) {
        return MultiGauge.builder(name)
                .description("Time in seconds until " + until + ", or negative afterward." + note)
                .baseUnit("seconds")
                .register(meters);
    }

    void refresh() {
        List<Row<?>> certificateRows = new ArrayList<>();
        List<Row<?>> authorityRows = new ArrayList<>();
        List<Row<?>> crlRows = new ArrayList<>();
        for (ExpiringFile file : files.current()) {
            Tags setting = Tags.of("setting", file.setting());
            Tags tags = setting.and("namespace", GatewayMetrics.label(file.namespace()));
            switch (file.kind()) {
                case CERTIFICATE ->
                    certificateRows.add(row(setting, file.lifetime().end()));
                case CRL -> crlRows.add(row(tags, file.lifetime().end()));
                case CA -> {
                    for (var ca : file.authorities()) {
                        String id = ca.fingerprint().substring(0, CA_ID_LENGTH);
                        authorityRows.add(row(tags.and("ca", id), ca.notAfter()));
                    }
                }
            }
        }
        certificates.register(certificateRows, true);
        authorities.register(authorityRows, true);
        crls.register(crlRows, true);

        List<Row<?>> earliest = new ArrayList<>();
        List<Row<?>> overdue = new ArrayList<>();
        for (NodeExpiry expiry : nodes.expiries()) {
            Tags tags = Tags.of("namespace", expiry.namespace().value())
                    .and("credential", expiry.type().label());
            expiry.earliest().ifPresent(time -> earliest.add(row(tags, time)));
            overdue.add(Row.of(tags, expiry.overdue().size()));
        }
        nodeExpiry.register(earliest, true);
        overdueNodes.register(overdue, true);
    }

    private Row<?> row(Tags tags, Instant expiry) {
        return Row.of(tags, Duration.between(clock.instant(), expiry).toSeconds());
    }
}
