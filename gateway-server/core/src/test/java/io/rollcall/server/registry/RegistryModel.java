package io.rollcall.server.registry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An independent reference implementation of the guarantees B1 to B6, L1 to L4 and T2 for one namespace. The model is
 * mutable, and uses plain maps and none of the server's classes. {@link RegistryModelTest} compares the model with the
 * server.
 *
 * <p>Replies and the {@link #view} are strings. {@link RegistryView} renders the server's state in the same format.
 */
final class RegistryModel {
    /** The number of ended sessions that a registry must retain per node. */
    static final int RETAINED_SESSIONS = 16;

    long epoch = 1;

    @Nullable
    Session bootstrapNode;

    boolean isConfirmed;
    long term;
    int elected = -1;

    @Nullable
    Session leader;

    @Nullable
    String conflict;

    final Map<Integer, Entry> entries = new TreeMap<>();

    /** The ended sessions of each node, oldest first. */
    final Map<Integer, List<Session>> ended = new HashMap<>();

    /**
     * A node's session. An incarnation (session id) of 0 means that the client sent none. A node can have several
     * sessions with incarnation 0 over time, so sessions are compared by object identity.
     */
    static final class Session {
        final int node;
        final long incarnation;

        Session(int node, long incarnation) {
            this.node = node;
            this.incarnation = incarnation;
        }

        @Override
        public String toString() {
            return node + (incarnation == 0 ? "/implicit" : "/" + incarnation);
        }
    }

    /** A node's entry in the node list. */
    static final class Entry {
        final Session session;
        final long epoch;
        final long joinedAt;
        int port;
        String status = "active";
        long statusSince;

        Entry(Session session, long epoch, int port, long now) {
            this.session = session;
            this.epoch = epoch;
            this.port = port;
            this.joinedAt = now;
            this.statusSince = now;
        }

        boolean isLive() {
            return !status.equals("failed");
        }

        void setStatus(String newStatus, long now) {
            if (!status.equals(newStatus)) {
                status = newStatus;
                statusSince = now;
            }
        }

        @Override
        public String toString() {
            return session + " " + status + "@" + statusSince + " port " + port + " epoch " + epoch + " joined@"
                    + joinedAt;
        }
    }

    @Nullable
    Entry live(int node) {
        Entry entry = entries.get(node);
        return entry != null && entry.isLive() ? entry : null;
    }

    String register(int node, int port, long incarnation, long memberOfEpoch, long now) {
        Entry existing = live(node);
        if (existing != null && existing.session.incarnation == incarnation) {
            existing.port = port;
            existing.setStatus("active", now);
            return "updated" + (memberOfEpoch == 0 && existing.session == bootstrapNode ? ", bootstrap" : ", join");
        }
        if (incarnation != 0 && endedOf(node).stream().anyMatch(session -> session.incarnation == incarnation)) {
            return "SESSION_ENDED";
        }
        Session session = new Session(node, incarnation);
        boolean isHolderLost = bootstrapNode != null && !isLive(bootstrapNode);
        if (existing != null) {
            end(existing.session);
        }
        boolean mayBootstrap = !isConfirmed && (bootstrapNode == null || bootstrapNode.node == node || isHolderLost);
        boolean bootstraps = memberOfEpoch == 0 && mayBootstrap;
        if (bootstraps) {
            epoch += bootstrapNode == null ? 0 : 1;
            bootstrapNode = session;
            leader = session;
        } else if (!isConfirmed && bootstrapNode != null && bootstrapNode.node != node) {
            isConfirmed = true;
        } else if (!isConfirmed && memberOfEpoch >= epoch) {
            isConfirmed = true;
            bootstrapNode = null;
            epoch = memberOfEpoch;
        }
        entries.put(node, new Entry(session, epoch, port, now));
        return "registered" + (bootstraps ? ", bootstrap" : ", join");
    }

    String remove(int node, long incarnation, boolean byOperator) {
        Entry entry = entries.get(node);
        boolean isTarget = entry != null
                && (byOperator
                        ? incarnation == 0 || entry.session.incarnation == incarnation
                        : entry.isLive() && entry.session.incarnation == incarnation);
        if (!isTarget) {
            return "not_found";
        }
        entries.remove(node);
        if (entry.isLive()) {
            end(entry.session);
        }
        return "removed";
    }

    String report(int reporter, long incarnation, int node, long claimedTerm) {
        Entry reporterEntry = live(reporter);
        Entry leaderEntry = live(node);
        if (reporterEntry == null || reporterEntry.session.incarnation != incarnation || leaderEntry == null) {
            return "failed";
        }
        if (reporterEntry.epoch != epoch || leaderEntry.epoch != epoch) {
            return "failed";
        }
        boolean isAccepted;
        if (claimedTerm == 0) {
            isAccepted = term == 0;
        } else if (claimedTerm == term && elected != node) {
            isAccepted = false;
            if (conflict == null || !conflict.startsWith(node + " ")) {
                conflict = node + " by " + reporter;
            }
        } else if (claimedTerm == term) {
            isAccepted = leader == leaderEntry.session || reporter == node;
        } else {
            isAccepted = claimedTerm > term;
        }
        if (!isAccepted) {
            return "failed";
        }
        if (claimedTerm != term) {
            conflict = null;
        }
        term = claimedTerm;
        elected = claimedTerm == 0 ? -1 : node;
        leader = leaderEntry.session;
        isConfirmed = true;
        return "accepted";
    }

    String reset(boolean force, long expectedEpoch) {
        if (expectedEpoch != 0 && expectedEpoch != epoch) {
            return "EPOCH_MISMATCH";
        }
        if (!force && entries.values().stream().anyMatch(Entry::isLive)) {
            return "NODES_RUNNING";
        }
        List<Session> legacySessions = entries.values().stream()
                .filter(Entry::isLive)
                .map(entry -> entry.session)
                .filter(session -> session.incarnation == 0)
                .toList();
        for (Session session : legacySessions) {
            entries.remove(session.node);
            end(session);
        }
        epoch++;
        bootstrapNode = null;
        isConfirmed = false;
        term = 0;
        elected = -1;
        leader = null;
        conflict = null;
        return "reset";
    }

    /**
     * Applies a result of the periodic lease check to a session: suspects, recovers, expires or removes the node,
     * depending on {@code kind}. Returns whether the node's entry changed.
     */
    boolean applyVerdict(Session session, String kind, long now) {
        Entry entry = entries.get(session.node);
        if (entry == null || entry.session != session) {
            return false;
        }
        boolean applies =
                switch (kind) {
                    case "SUSPECT" -> entry.status.equals("active");
                    case "RECOVER" -> entry.status.equals("suspected");
                    case "EXPIRE" -> entry.isLive();
                    default -> !entry.isLive();
                };
        if (applies) {
            switch (kind) {
                case "SUSPECT" -> entry.setStatus("suspected", now);
                case "RECOVER" -> entry.setStatus("active", now);
                case "EXPIRE" -> {
                    entry.setStatus("failed", now);
                    end(session);
                }
                default -> entries.remove(session.node);
            }
        }
        return applies;
    }

    List<Session> endedOf(int node) {
        return ended.computeIfAbsent(node, key -> new ArrayList<>());
    }

    private boolean isLive(Session session) {
        Entry entry = live(session.node);
        return entry != null && entry.session == session;
    }

    private void end(Session session) {
        List<Session> sessions = endedOf(session.node);
        sessions.add(session);
        if (sessions.size() > RETAINED_SESSIONS) {
            sessions.remove(0);
        }
        if (leader == session) {
            leader = null;
        }
    }

    private long count(String status) {
        return entries.values().stream()
                .filter(entry -> entry.status.equals(status))
                .count();
    }

    String view() {
        return "epoch " + epoch + " bootstrap node " + bootstrapNode + (isConfirmed ? " confirmed" : "") + "\nterm "
                + term
                + " elected " + elected + " leader " + leader + " conflict " + conflict + "\n"
                + entries.values().stream().map(Entry::toString).collect(Collectors.joining("\n"))
                + "\nsuspected " + count("suspected") + " failed " + count("failed");
    }
}
