package io.rollcall.server.admin.view;

import java.util.List;

/** A namespace with its nodes. */
public record NamespaceDetail(NamespaceSummary summary, List<NodeView> nodes) {}
