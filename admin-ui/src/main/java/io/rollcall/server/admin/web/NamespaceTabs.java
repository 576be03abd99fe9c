package io.rollcall.server.admin.web;

import com.google.common.collect.Lists;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.team.Team;
import java.util.Optional;

/**
 * The model of the heading and the tab bar, which appear at the top of each of a namespace's pages.
 *
 * @param team the namespace's team, if the user may open that team's page
 * @param current the label of the selected tab
 */
public record NamespaceTabs(String name, Optional<String> team, boolean isManaged, String current) {

    public static View view(Viewer viewer, NamespaceSummary shown, String tab, ApiEquivalent api, Part... content) {
        String name = shown.name();
        boolean isManaged = viewer.facade().managed(name).isPresent();
        Optional<String> team = viewer.facade()
                .teamOf(name)
                .filter(owner -> viewer.access().allowsInTeam(Role.VIEWER, owner.id()))
                .map(Team::name);
        Part heading = new Part("namespace-tabs", "namespace/tabs.jte", new NamespaceTabs(name, team, isManaged, tab));
        String events = "/api/v1/namespaces/" + name + "/events";
        return new View(
                tab + " of " + name, "ns:" + name, events, shown.revision(), api, Lists.asList(heading, content));
    }
}
