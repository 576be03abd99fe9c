package io.rollcall.server.admin.page;

import com.google.common.collect.Lists;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Viewer;

/**
 * The heading that the tabs of a namespace share.
 *
 * @param current the label of the tab that is shown
 */
public record NamespaceTabs(String name, boolean isManaged, String current) {

    public static View view(Viewer viewer, NamespaceSummary shown, String tab, ApiEquivalent api, Part... content) {
        String name = shown.name();
        boolean isManaged = viewer.facade().enrollment().namespace(name).isPresent();
        Part heading = new Part("namespace-tabs", "namespace/tabs.jte", new NamespaceTabs(name, isManaged, tab));
        String events = "/api/v1/namespaces/" + name + "/events";
        return new View(
                tab + " of " + name, "ns:" + name, events, shown.revision(), api, Lists.asList(heading, content));
    }
}
