package io.rollcall.server.registry;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A test command that is run against both the real registry code and the reference {@link RegistryModel}. Both runs
 * return the reply as a string, so that the replies can be compared. To add a kind of command, add a record here and a
 * case to {@link RandomCommands}.
 */
interface ModelCommand {

    String runOn(SynchronousNamespace server, long now);

    String runOn(RegistryModel model, long now);

    /** A node registers. An incarnation (session id) of 0 means that the node sent none. */
    record Register(
            int node,
            int port,
            long incarnation,
            long memberOfEpoch,
            boolean isJoining,
            boolean isEligible,
            boolean isWhenEmpty)
            implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            NodeDetails details = new NodeDetails("10.0.0." + node, port, List.of("raft"), Map.of())
                    .inProcess(
                            RegistryModel.hasProcess(node)
                                    ? new NodeProcess(RegistryModel.machineOf(node), node, 0)
                                    : null);
            try {
                RegisterNode.Registration registration = server.decide(new RegisterNode(
                        NodeId.of(node),
                        details,
                        new RegisterNode.Intent(
                                incarnation, memberOfEpoch, NodeRole.of(isJoining, isEligible), false, false),
                        new RegisterNode.Settings(
                                Registrations.UNBOUNDED,
                                isWhenEmpty ? BootstrapPolicy.WHEN_EMPTY : BootstrapPolicy.ONCE,
                                TestSettings.TIMING),
                        Instant.ofEpochSecond(now)));
                return (registration.isNew() ? "registered" : "updated")
                        + (registration.isBootstrapNode() ? ", bootstrap" : ", join");
            } catch (RefusedException e) {
                return e.refusal().name();
            }
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.register(this, now);
        }
    }

    /** A node reports that it has created or joined the cluster of an epoch. */
    record Ready(int node, long incarnation, long epoch, boolean bootstrapped, boolean isUnready)
            implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            try {
                server.decide(new ReportReady(
                        NodeId.of(node),
                        incarnation,
                        epoch,
                        bootstrapped,
                        false,
                        isUnready,
                        Instant.ofEpochSecond(now)));
                return "ready";
            } catch (RefusedException e) {
                return e.refusal().name();
            }
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.ready(node, incarnation, epoch, bootstrapped, isUnready, now);
        }
    }

    /** A node requests the next epoch under when-empty, and reaches none of the members that it probes. */
    record Request(int node, long incarnation, boolean hasWaited, boolean hasProbed) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            Duration connected = TestSettings.TIMING.nodeTimeout().minusMillis(hasWaited ? 0 : 1);
            NamespaceState before = server.state();
            long probeId = EpochWait.in(before, BootstrapPolicy.WHEN_EMPTY)
                    .filter(_ -> hasProbed)
                    .map(Waits::probeId)
                    .orElse(0L);
            try {
                server.decide(new RequestEpoch(
                        NodeId.of(node),
                        incarnation,
                        connected,
                        probeId,
                        Set.of(),
                        BootstrapPolicy.WHEN_EMPTY,
                        Instant.ofEpochSecond(now)));
                return server.state().equals(before) ? "unchanged" : "opened";
            } catch (RefusedException e) {
                return e.refusal().name();
            }
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.requestEpoch(this);
        }
    }

    /** A node reports that its process ends in order. */
    record Exit(int node, long incarnation) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            server.decide(new ReportExit(NodeId.of(node), incarnation, "", Instant.ofEpochSecond(now)));
            return "exited";
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            model.exit(node, incarnation);
            return "exited";
        }
    }

    /** A node reports that another node's process has ended. */
    record Kill(int reporter, long reporterIncarnation, int node, long incarnation) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            try {
                server.decide(new ReportKilled(
                        NodeId.of(reporter),
                        reporterIncarnation,
                        Map.of(NodeId.of(node), incarnation),
                        Instant.ofEpochSecond(now)));
                return "killed";
            } catch (RefusedException e) {
                return e.refusal().name();
            }
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.kill(this, now);
        }
    }

    /** One of the two nodes in a conflict without terms has stopped reporting itself. */
    record EndConflict() implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            return server.decide(new ClearConflict(server.state().leader())) ? "cleared" : "unchanged";
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            model.conflict = null;
            return "cleared";
        }
    }

    /** A node is removed, at its own request or by an operator. */
    record Remove(int node, long incarnation, boolean byOperator) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            RemoveNode.Kind kind = byOperator ? RemoveNode.Kind.EVICTION : RemoveNode.Kind.STOP;
            RemoveNode.Removal removal =
                    server.decide(new RemoveNode(NodeId.of(node), incarnation, kind, "", Instant.ofEpochSecond(now)));
            return removal.found() ? "removed" : "not_found";
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.remove(node, incarnation, byOperator);
        }
    }

    /** A node reports the leader. Term 0 means that the report has no term. */
    record Report(int reporter, long incarnation, int leader, long term, boolean isContested) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            ReportLeader.Report report = server.decide(new ReportLeader(
                    NodeId.of(reporter),
                    incarnation,
                    NodeId.of(leader),
                    term,
                    Instant.ofEpochSecond(now),
                    isContested));
            return report.accepted() ? "accepted" : "failed";
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.report(reporter, incarnation, leader, term, isContested);
        }
    }

    /** A node steps down. */
    record Withdraw(int node, long incarnation, long term) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            NamespaceState before = server.state();
            return server.withdraw(node, incarnation, term).equals(before) ? "unchanged" : "withdrawn";
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.withdraw(node, incarnation, term);
        }
    }

    /** An operator resets the namespace's bootstrap state. Epoch 0 means the current epoch. */
    record Reset(boolean force, long epoch) implements ModelCommand {
        @Override
        public String runOn(SynchronousNamespace server, long now) {
            try {
                server.decide(new ResetBootstrap(force, epoch, "test reset", Instant.ofEpochSecond(now)));
                return "reset";
            } catch (RefusedException e) {
                return e.refusal().name();
            }
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return model.reset(force, epoch);
        }
    }

    /**
     * The periodic lease check (the sweep) suspects, reactivates, expires or removes nodes. Each verdict names a
     * session in the reference model and the action to take on that session. {@code incarnations} maps each of those
     * sessions to the corresponding incarnation (session id) in the real registry.
     */
    record Sweep(List<Verdict> verdicts, Map<RegistryModel.Session, Incarnation> incarnations) implements ModelCommand {
        record Verdict(RegistryModel.Session session, LeaseVerdict.Kind kind) {}

        @Override
        public String runOn(SynchronousNamespace server, long now) {
            List<LeaseVerdict> serverVerdicts = verdicts.stream()
                    .map(verdict -> new LeaseVerdict(
                            new Session(NodeId.of(verdict.session().node), incarnations.get(verdict.session())),
                            verdict.kind()))
                    .toList();
            int applied = server.decide(new ApplyLeaseVerdicts(serverVerdicts, Instant.ofEpochSecond(now)));
            for (LeaseVerdict verdict : serverVerdicts) {
                if (verdict.kind() == LeaseVerdict.Kind.EXPIRE
                        && server.state().live(verdict.session()).isPresent()) {
                    throw new AssertionError("T2: the session is still live after it expired: " + verdict.session());
                }
            }
            return "applied " + applied;
        }

        @Override
        public String runOn(RegistryModel model, long now) {
            return "applied "
                    + verdicts.stream()
                            .filter(verdict -> model.applyVerdict(
                                    verdict.session(), verdict.kind().name(), now))
                            .count();
        }

        @Override
        public String toString() {
            return "Sweep" + verdicts;
        }
    }
}
