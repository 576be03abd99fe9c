package io.rollcall.server.admin.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.rollcall.admin.NamespaceTypes.ExcludedNode;
import io.rollcall.admin.NamespaceTypes.Xds;
import io.rollcall.admin.NamespaceTypes.XdsNack;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the xDS section of a namespace's page. */
class XdsCardTest {
    @Test
    void streamsAreCounted_andAtMostEightExcludedNodesAreListed() {
        assertThat(render(new Xds(2, excluded(10), 0, null)))
                .contains("2 xDS streams open.", "node 1 (registered by host name), node 2 (", " and 2 more.")
                .doesNotContain("node 9");
        assertThat(render(new Xds(1, excluded(8), 0, null)))
                .contains("1 xDS stream open.", "node 8 (registered by host name).");
        assertThat(render(new Xds(0, excluded(1), 0, null))).isBlank();
    }

    @Test
    void aClientsErrorMessage_isHtmlEscaped() {
        XdsNack nack = new XdsNack(Instant.EPOCH, "node 1", "endpoints", "<i>sparse</i> priorities");
        assertThat(render(new Xds(0, List.of(), 1, nack)))
                .contains("node 1 rejected the endpoints", "&lt;i&gt;sparse&lt;/i&gt; priorities");
    }

    private static List<ExcludedNode> excluded(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(node -> new ExcludedNode(node, "registered by host name"))
                .toList();
    }

    private static String render(Xds report) {
        StringOutput html = new StringOutput();
        TemplateEngine.createPrecompiled(
                        null, ContentType.Html, Xds.class.getClassLoader(), "io.rollcall.server.admin.jte")
                .render("namespace/xds.jte", report, html);
        return html.toString();
    }
}
