package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.admin.view.NodeCells.Cell;
import io.rollcall.server.registry.health.ClusterHealth;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * The data from which {@code fleet.js} draws the fleet map, a grid with one cell per node. The data is sent as JSON.
 * Each namespace's cells are ordered by node id and run-length encoded.
 *
 * <pre>
 *   {"nodesPerCell": 1, "hasIds": true, "cells": 8, "more": 0, "groups": [
 *       {"name": "train", "cells": "+11r4sf", …}, {"name": "orders", "cells": "Rr", …}]}
 *
 *   r, j, …   a cell, by the first letter of its state: ready, joining, unready, suspected, failed or offline
 *   R, S      the same, for the cell that contains the leader
 *   r4        four ready cells in a row
 *   +11       the next 11 node ids are unused; ids start at 0
 * </pre>
 *
 * <p>The JSON has a bounded size: it holds at most {@value #MAX_GROUPS} namespaces and about {@value #MAX_CELLS} cells.
 * The field {@code more} counts the namespaces that did not fit. If there are too many nodes, {@code nodesPerCell}
 * adjacent nodes share each cell. In that case, or if encoding the unused ids would make the text too long, the "+N"
 * markers are omitted and {@code hasIds} is false.
 */
public record FleetMap(int nodesPerCell, boolean hasIds, int cells, int more, List<Group> groups) {
    static final int MAX_GROUPS = 60;
    static final int MAX_CELLS = 12_000;
    private static final int MAX_NAMES = 16;
    private static final int MAX_CHARACTERS = 12_000;

    /**
     * One namespace's section of the map. {@code cells} holds its node states in the run-length encoding described
     * above, and {@code names} the machines' names. For a large cluster, {@code names} has only the first few nodes
     * that are not ready.
     */
    public record Group(
            String name,
            String health,
            boolean muted,
            int ready,
            int expected,
            String cells,
            Map<Integer, String> names) {}

    /**
     * Builds the map for the given namespaces, which must already be sorted in display order.
     */
    public static FleetMap of(List<NamespaceSummary> namespaces, ChartFacade facade) {
        List<NamespaceSummary> withNodes =
                namespaces.stream().filter(namespace -> namespace.nodes() > 0).toList();
        List<NamespaceSummary> shown = withNodes.stream().limit(MAX_GROUPS).toList();
        long nodes = shown.stream().mapToLong(NamespaceSummary::nodes).sum();
        int perCell = (int) Math.max(1, (nodes + MAX_CELLS - 1) / MAX_CELLS);
        Map<NamespaceSummary, NodeCells> cells = new LinkedHashMap<>();
        shown.forEach(
                namespace -> facade.cells(namespace.name(), perCell).ifPresent(found -> cells.put(namespace, found)));
        boolean hasIds = perCell == 1 && length(encode(cells, true, facade)) <= MAX_CHARACTERS;
        return new FleetMap(
                perCell,
                hasIds,
                cells.values().stream().mapToInt(NodeCells::size).sum(),
                withNodes.size() - cells.size(),
                encode(cells, hasIds, facade));
    }

    private static int length(List<Group> groups) {
        return groups.stream().mapToInt(group -> group.cells().length()).sum();
    }

    private static List<Group> encode(Map<NamespaceSummary, NodeCells> cells, boolean withIds, ChartFacade facade) {
        List<Group> groups = new ArrayList<>();
        cells.forEach((namespace, nodes) -> {
            ClusterHealth cluster = namespace.cluster();
            Map<Integer, String> names = new TreeMap<>();
            (cluster.total() <= MAX_NAMES ? cluster.nodes() : cluster.notReady().limit(MAX_NAMES))
                    .forEach(node -> facade.machineName(namespace.name(), node.id(), Instant.MAX)
                            .ifPresent(name -> names.put(node.id(), name)));
            groups.add(new Group(
                    namespace.name(),
                    cluster.health().label(),
                    namespace.areFaultsMuted(),
                    cluster.ready(),
                    cluster.expected(),
                    encode(nodes.cells(), withIds),
                    names));
        });
        return groups;
    }

    private static String encode(List<Cell> cells, boolean withIds) {
        StringBuilder text = new StringBuilder();
        int id = -1;
        int run = 0;
        for (int i = 0; i < cells.size(); i++) {
            int skipped = withIds ? cells.get(i).firstId() - id - 1 : 0;
            if (skipped > 0) {
                text.append('+').append(skipped);
            }
            id = cells.get(i).firstId();
            run++;
            boolean isLast = i + 1 == cells.size()
                    || letter(cells.get(i + 1)) != letter(cells.get(i))
                    || (withIds && cells.get(i + 1).firstId() != id + 1);
            if (isLast) {
                text.append(letter(cells.get(i)));
                if (run > 1) {
                    text.append(run);
                }
                run = 0;
            }
        }
        return text.toString();
    }

    private static char letter(Cell cell) {
        char letter = cell.state().label().charAt(0);
        return cell.hasLeader() ? Character.toUpperCase(letter) : letter;
    }

    public String json() {
        return JsonMapper.shared().valueToTree(this).toString();
    }
}
