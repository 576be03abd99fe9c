package io.rollcall.systemtests.console;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.*;
import io.rollcall.server.base.identity.*;
import io.rollcall.server.registry.*;
import java.time.Instant;
import java.util.*;
import org.junit.jupiter.api.Test;

class ShotsIT extends ChromiumIT {
    @Test
    void shots() throws Exception {
        for (int i = 1; i <= 4; i++) fixture.connect("alpha", i);
        fixture.report("alpha", 1, 1, 3);
        var ns = fixture.gateway.registry.of(new NamespaceName("alpha"));
        for (int i = 0; i < 8; i++) {
            Registrations.register(ns, 2, 100 + i);
            ns.submit(new ReportReady(NodeId.of(2), 100 + i, 1, false, false, true, Instant.now())).join();
            Registrations.register(ns, 2, 100 + i, Map.of("rollcall.check", "the check failed: exit status 1: ERROR 2002 (HY000): Can't connect to local server through socket '/run/mysqld/mysqld.sock'"));
            ns.submit(new RemoveNode(NodeId.of(2), 100 + i, RemoveNode.Kind.FAILURE, "the server exited with status 137", Instant.now())).join();
        }
        fixture.register("alpha", 1, List.of(TestNode.failed(3), TestNode.failed(4)));
        String multi = fixture.eventId("kind=change");
        fixture.callWithExpiredToken("alpha", 7);
        fixture.submit("/certificates/block", Map.of("member", "alpha/node/2", "serial", "1f", "reason", "stolen laptop"));
        Map<String, String> pages = new LinkedHashMap<>();
        pages.put("events", "/events");
        pages.put("all", "/events?kind=all&namespace=alpha&from=2027-01-02T04:19:00Z&to=2027-01-09T04:23:10Z");
        pages.put("tab-node", "/namespaces/alpha/events?node=2");
        pages.put("empty", "/events?namespace=alpha&from=2027-01-01T04:19:00Z&to=2027-01-01T04:23:00Z");
        pages.put("reversed", "/events?from=2027-01-01T04:19:00Z&to=2027-01-01T03:23:00Z");
        pages.put("node", "/namespaces/alpha/nodes/2");
        pages.put("namespace", "/namespaces/alpha");
        pages.put("namespace-empty", "/namespaces/orders-raft");
        pages.put("event", "/events/" + multi);
        Page page = signedIn(ColorScheme.LIGHT, 1440);
        List<String> problems = new ArrayList<>();
        for (var p : pages.entrySet()) {
            page.navigate(url(p.getValue()));
            if (page.locator(".repeats summary").count() > 0) page.locator(".repeats summary").first().click();
            int n = 0;
            for (var d : PageChecks.Display.ALL) {
                d.applyTo(page);
                String name = "ev-" + p.getKey() + "-" + d;
                if (n++ < 2) problems.addAll(PageChecks.problems(page, name)); else ConsoleBrowser.screenshot(page, name);
            }
            problems.addAll(PageChecks.overflows(page, p.getKey(), List.of(320, 720, 1000)));
        }
        org.assertj.core.api.Assertions.assertThat(problems).isEmpty();
    }
}
