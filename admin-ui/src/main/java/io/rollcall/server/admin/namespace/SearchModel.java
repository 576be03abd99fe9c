package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.node.Machines.Machine;
import io.rollcall.server.admin.node.Machines.Node;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.QueryString;
import java.util.ArrayList;
import java.util.List;

/**
 * The model of the list of machines. A machine can have any number of nodes, so a page holds a fixed number of nodes,
 * and a machine may continue on the next page.
 *
 * @param text the search text in lower case, or empty to list all machines
 * @param namespaces the namespaces whose names contain the text; empty if there is no text
 * @param machines all matching machines
 * @param page the page number, starting at 1. A number beyond the last page selects the last page.
 */
public record SearchModel(String text, List<String> namespaces, List<Machine> machines, int page) {
    public static final int MAX_NAMESPACES = 10;
    private static final int PAGE_SIZE = 100;

    /** A machine, and those of its nodes that are on the current page. */
    public record Group(Machine machine, List<Node> nodes) {
        public String summary() {
            return Formats.count(machine.nodes().size(), "node", "nodes") + " in "
                    + Formats.count(machine.namespaces().size(), "cluster", "clusters")
                    + (nodes.size() < machine.nodes().size() ? ", " + nodes.size() + " on this page" : "");
        }
    }

    public SearchModel {
        page = Math.min(page, pages(machines));
    }

    private static int pages(List<Machine> machines) {
        int nodes = machines.stream().mapToInt(it -> it.nodes().size()).sum();
        return Math.max(1, (nodes + PAGE_SIZE - 1) / PAGE_SIZE);
    }

    public int pages() {
        return pages(machines);
    }

    public List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        // The position of the page's first node, relative to the current machine's first node.
        int start = (page - 1) * PAGE_SIZE;
        for (Machine machine : machines) {
            int from = Math.max(0, start);
            int to = Math.min(machine.nodes().size(), start + PAGE_SIZE);
            if (from < to) {
                groups.add(new Group(machine, machine.nodes().subList(from, to)));
            }
            start -= machine.nodes().size();
        }
        return groups;
    }

    public String path(int otherPage) {
        return "/search" + new QueryString().with("machine", text).with("page", Integer.toString(otherPage));
    }

    public String namespacesPath() {
        return "/namespaces" + new QueryString().with("text", text);
    }
}
