package io.rollcall.server.registry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An independent reference implementation of the guarantees B1 to B9, L1 to L5 and T2 for one namespace. The model is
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

    /** The ports of the expired members of this epoch. Each node has its own host. */
    private final Map<Integer, Integer> expiredPorts = new HashMap<>();

    /** The sessions of those members, unless their processes are known to have ended. */
    private final Map<Integer, Session> mayReturn = new HashMap<>();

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
        final boolean isEligible;
        boolean isJoining;
        boolean isUnready;
        long joinedAt;
        int port;
        String status = "active";
        long statusSince;

        Entry(Session session, long epoch, ModelCommand.Register request, long now) {
            this.session = session;
            this.epoch = epoch;
            this.isEligible = request.isEligible();
            this.isJoining = request.isJoining();
            this.port = request.port();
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
                    + joinedAt + (isJoining ? " joining" : "") + (isEligible ? "" : " ineligible")
                    + (isUnready ? " unready" : "");
        }
    }

    @Nullable
    Entry live(int node) {
        Entry entry = entries.get(node);
        return entry != null && entry.isLive() ? entry : null;
    }

    String register(ModelCommand.Register request, long now) {
        Entry existing = live(request.node());
        boolean isRetry = existing != null && existing.session.incarnation == request.incarnation();
        String refusal = refusalOf(request, existing, isRetry);
        if (refusal != null) {
            return refusal;
        }
        if (isRetry && existing.epoch == epoch) {
            existing.port = request.port();
            existing.setStatus("active", now);
            boolean mayHaveRestarted = request.incarnation() == 0 && isConfirmed; // B1
            boolean hasGrant = request.memberOfEpoch() == 0
                    && existing.session == bootstrapNode
                    && !(mayHaveRestarted && leader != null && leader != existing.session);
            return "updated" + (hasGrant ? ", bootstrap" : ", join");
        }
        boolean keepsWaiting = existing != null && existing.isJoining && existing.epoch < epoch; // H4
        if (existing != null && !isRetry) {
            drop(existing.session);
        }
        Session session = isRetry ? existing.session : new Session(request.node(), request.incarnation());
        if (request.isEligible()) { // B8
            takePartInBootstrap(request, session);
        }
        Entry entry = new Entry(session, epoch, request, now);
        entry.joinedAt = isRetry || keepsWaiting ? existing.joinedAt : now;
        entries.put(request.node(), entry);
        return (isRetry ? "updated" : "registered") + (session == bootstrapNode ? ", bootstrap" : ", join");
    }

    private @Nullable String refusalOf(ModelCommand.Register request, @Nullable Entry existing, boolean isRetry) {
        long incarnation = request.incarnation();
        if (incarnation != 0 && endedOf(request.node()).stream().anyMatch(old -> old.incarnation == incarnation)) {
            return "SESSION_ENDED";
        }
        if (isRetry && existing.isEligible != request.isEligible()) {
            return "BAD_FIELD";
        }
        boolean endsEpoch = existing != null && !isRetry && isJoiningHolder(existing.session);
        if (request.memberOfEpoch() != 0 && request.memberOfEpoch() < epoch + (endsEpoch ? 1 : 0)) {
            return "EPOCH_ENDED"; // B7
        }
        boolean mayAdopt = !isConfirmed || (request.isWhenEmpty() && isClusterGone());
        return !mayAdopt && request.memberOfEpoch() > epoch ? "EPOCH_UNKNOWN" : null;
    }

    private void takePartInBootstrap(ModelCommand.Register request, Session session) {
        if (request.memberOfEpoch() != 0) {
            if (!isConfirmed || request.memberOfEpoch() > epoch) {
                adopt(request.memberOfEpoch());
            }
            return;
        }
        boolean isHolderLost = !isConfirmed && bootstrapNode != null && !isLive(bootstrapNode); // B3
        boolean mustWait = bootstrapNode == null
                || expiredPorts.keySet().stream()
                        .anyMatch(node ->
                                node == request.node() ? expiredPorts.get(node) != request.port() : mayBeRunning(node));
        if (isHolderLost || (request.isWhenEmpty() && request.isJoining() && isClusterGone() && !mustWait)) {
            openEpoch(epoch + 1);
        }
        if (!isConfirmed && bootstrapNode == null) {
            bootstrapNode = session;
            leader = request.isJoining() ? null : session; // B6
        } else if (!isJoiningHolder(bootstrapNode)) {
            isConfirmed = true; // B3
        }
    }

    /** B7: the cluster of a returning member replaces any grant. */
    private void adopt(long memberOfEpoch) {
        Session holder = isConfirmed ? null : bootstrapNode;
        bootstrapNode = null;
        if (holder != null && isLive(holder)) {
            drop(holder);
        }
        if (memberOfEpoch > epoch) {
            openEpoch(memberOfEpoch);
        }
        isConfirmed = true;
    }

    String ready(int node, long incarnation, long reportedEpoch, boolean bootstrapped, boolean isUnready, long now) {
        Entry entry = live(node);
        if (entry == null || entry.session.incarnation != incarnation) {
            return "SESSION_ENDED";
        }
        boolean mayBecomeCurrent = isConfirmed && !isClusterGone() ? reportedEpoch == epoch : reportedEpoch >= epoch;
        if (!entry.isEligible && reportedEpoch > entry.epoch && mayBecomeCurrent) {
            return "BOOTSTRAP_PENDING"; // B8: this node cannot make the registry adopt its epoch.
        }
        boolean isGrantVoid = bootstrapped && (bootstrapNode == null || bootstrapNode.node != node);
        if (reportedEpoch != epoch || entry.epoch != epoch || isGrantVoid) {
            return "EPOCH_ENDED";
        }
        isConfirmed |= entry.session == bootstrapNode;
        if (entry.isEligible && !isConfirmed) {
            return "BOOTSTRAP_PENDING";
        }
        entry.isJoining = false;
        if (entry.isUnready != isUnready && entry.status.equals("active")) {
            entry.statusSince = now;
        }
        entry.isUnready = isUnready;
        if (isUnready) {
            vacate(entry.session);
        }
        return "ready";
    }

    String withdraw(int node, long incarnation, long lastTerm) {
        if (leader == null || leader.node != node || leader.incarnation != incarnation || lastTerm < term) {
            return "unchanged";
        }
        vacate(leader);
        return "withdrawn";
    }

    private void vacate(Session session) {
        if (leader == session) {
            leader = null;
            conflict = term == 0 ? null : conflict;
        }
    }

    /** B4: a waiting node ends the epoch under when-empty. */
    String requestEpoch(ModelCommand.Request request) {
        Entry entry = live(request.node());
        if (entry == null || entry.session.incarnation != request.incarnation()) {
            return "SESSION_ENDED";
        }
        if (!entry.isEligible) {
            return "BAD_FIELD";
        }
        boolean mustProbe = expiredPorts.keySet().stream().anyMatch(this::mayBeRunning);
        List<Integer> silent =
                mayReturn.keySet().stream().filter(this::mayBeRunning).toList();
        boolean mustWait = !silent.isEmpty() || bootstrapNode == null;
        boolean isFoundAlive = entries.values().stream()
                .filter(it -> it.status.equals("active") && it.isJoining && it.isEligible)
                .anyMatch(it -> silent.stream().anyMatch(node -> canCheck(it.session.node, node) && !isActive(node)));
        if (entry.epoch != epoch
                || isFoundAlive
                || !isClusterGone()
                || (mustWait && !request.hasWaited())
                || (mustProbe && !request.hasProbed())) {
            return "unchanged";
        }
        openEpoch(epoch + 1);
        return "opened";
    }

    /** In this model, all sessions of a node have the same process. */
    private boolean isActive(int node) {
        Entry entry = live(node);
        return entry != null && entry.status.equals("active");
    }

    static boolean hasProcess(int node) {
        return node % 4 != 3;
    }

    static int machineOf(int node) {
        return node % 4 / 2;
    }

    private static boolean canCheck(int checker, int node) {
        return checker != node && hasProcess(checker) && hasProcess(node) && machineOf(checker) == machineOf(node);
    }

    void exit(int node, long incarnation) {
        Entry entry = live(node);
        if (entry != null && entry.session.incarnation == incarnation) {
            expire(entry);
            entries.remove(node);
            mayReturn.remove(node, entry.session);
        } else if (isAwaited(node, incarnation)) {
            mayReturn.remove(node);
        }
    }

    String kill(ModelCommand.Kill report, long now) {
        Entry reporter = live(report.reporter());
        if (reporter == null || reporter.session.incarnation != report.reporterIncarnation()) {
            return "SESSION_ENDED";
        }
        Entry entry = live(report.node());
        boolean isLive = entry != null && entry.session.incarnation == report.incarnation();
        if (reporter.isEligible && isLive && entry.status.equals("active")) {
            return "NODES_RUNNING";
        }
        boolean isKnown = isLive || isAwaited(report.node(), report.incarnation());
        if (!reporter.isEligible || (isKnown && !canCheck(report.reporter(), report.node()))) {
            return "BAD_FIELD";
        }
        if (isLive) {
            expire(entry);
            entry.setStatus("failed", now);
            mayReturn.remove(report.node(), entry.session);
        } else if (isKnown) {
            mayReturn.remove(report.node());
        }
        return "killed";
    }

    private boolean isAwaited(int node, long incarnation) {
        return mayBeRunning(node) && mayReturn.containsKey(node) && mayReturn.get(node).incarnation == incarnation;
    }

    private void expire(Entry entry) {
        end(entry.session);
        if (entry.isEligible && !entry.isJoining && entry.epoch == epoch) {
            expiredPorts.put(entry.session.node, entry.port);
            mayReturn.put(entry.session.node, entry.session);
        }
    }

    private boolean mayBeRunning(int node) {
        Entry entry = live(node);
        return expiredPorts.containsKey(node)
                && (entry == null || (entry.port != expiredPorts.get(node) && (entry.isJoining || !entry.isEligible)));
    }

    private boolean isClusterGone() {
        return isConfirmed && eligibleInEpoch().allMatch(entry -> entry.isJoining);
    }

    private Stream<Entry> eligibleInEpoch() {
        return entries.values().stream().filter(entry -> entry.isLive() && entry.isEligible && entry.epoch == epoch);
    }

    private boolean isJoiningHolder(@Nullable Session session) {
        return !isConfirmed
                && session != null
                && session == bootstrapNode
                && entryOf(session).anyMatch(entry -> entry.isJoining);
    }

    private boolean canLead(@Nullable Entry entry) {
        return eligibleInEpoch().anyMatch(found -> found == entry && !found.isJoining && !found.isUnready)
                && !isJoiningHolder(bootstrapNode);
    }

    String remove(int node, long incarnation, boolean byOperator) {
        Entry entry = entries.get(node);
        boolean isTarget = entry != null
                && (byOperator
                        ? incarnation == 0 || entry.session.incarnation == incarnation
                        : entry.isLive() && entry.session.incarnation == incarnation);
        if (!isTarget) {
            if (!byOperator && isAwaited(node, incarnation)) {
                mayReturn.remove(node); // B4
            }
            return "not_found";
        }
        if (entry.isLive()) {
            end(entry.session);
        }
        entries.remove(node);
        return "removed";
    }

    String report(int reporter, long incarnation, int node, long claimedTerm, boolean isContested) {
        Entry reporterEntry = live(reporter);
        Entry leaderEntry = live(node);
        if (!canLead(reporterEntry) || !canLead(leaderEntry) || reporterEntry.session.incarnation != incarnation) {
            return "failed";
        }
        boolean isAccepted;
        if (claimedTerm == 0) {
            isAccepted = term == 0 && acceptsWithoutTerm(reporter, leaderEntry.session, isContested); // L4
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

    /** L5: decides a report without a term, and records or clears the conflict. */
    private boolean acceptsWithoutTerm(int reporter, Session claimed, boolean isContested) {
        if (leader == claimed) {
            if (conflict != null && conflict.startsWith(reporter + " ")) {
                conflict = null; // The claimant has conceded.
            }
            return true;
        }
        boolean isSplit = leader != null && leader.node != reporter && (isContested || conflict != null);
        if (!isSplit) {
            conflict = null;
        } else if (claimed.incarnation == 0) {
            conflict = leader.node + " by " + leader.node; // The latest report of a legacy client still wins.
        } else {
            conflict = conflict == null ? claimed.node + " by " + reporter : conflict;
            return false;
        }
        return true;
    }

    String reset(boolean force, long expectedEpoch) {
        if (expectedEpoch != 0 && expectedEpoch != epoch) {
            return "EPOCH_MISMATCH";
        }
        if (!force && entries.values().stream().anyMatch(Entry::isLive)) {
            return "NODES_RUNNING";
        }
        openEpoch(epoch + 1);
        return "reset";
    }

    /** B5: a legacy client registers again only after its session has ended. */
    private void openEpoch(long number) {
        epoch = number;
        expiredPorts.clear();
        bootstrapNode = null;
        isConfirmed = false;
        term = 0;
        elected = -1;
        leader = null;
        conflict = null;
        for (Entry entry : List.copyOf(entries.values())) {
            if (entry.isLive() && entry.isEligible && entry.session.incarnation == 0) {
                drop(entry.session);
            }
        }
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
        boolean applies = switch (kind) {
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
                    expire(entry);
                    entry.setStatus("failed", now);
                }
                default -> entries.remove(session.node);
            }
        }
        return applies;
    }

    List<Session> endedOf(int node) {
        return ended.computeIfAbsent(node, _ -> new ArrayList<>());
    }

    private boolean isLive(Session session) {
        return entryOf(session).findAny().isPresent();
    }

    private Stream<Entry> entryOf(Session session) {
        return Stream.ofNullable(live(session.node)).filter(entry -> entry.session == session);
    }

    private void drop(Session session) {
        end(session);
        entries.remove(session.node);
    }

    private void end(Session session) {
        if (!mayBeRunning(session.node)) {
            expiredPorts.remove(session.node);
        }
        List<Session> sessions = endedOf(session.node);
        sessions.add(session);
        if (sessions.size() > RETAINED_SESSIONS) {
            sessions.removeFirst();
        }
        vacate(session);
        if (isJoiningHolder(session)) {
            openEpoch(epoch + 1); // B3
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
                + "\nsuspected " + count("suspected") + " failed " + count("failed") + "\nmay return "
                + mayReturn.keySet().stream()
                        .filter(this::mayBeRunning)
                        .sorted()
                        .toList();
    }
}
