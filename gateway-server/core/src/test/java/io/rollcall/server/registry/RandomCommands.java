package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.registry.ModelCommand.EndConflict;
import io.rollcall.server.registry.ModelCommand.Ready;
import io.rollcall.server.registry.ModelCommand.Register;
import io.rollcall.server.registry.ModelCommand.Remove;
import io.rollcall.server.registry.ModelCommand.Report;
import io.rollcall.server.registry.ModelCommand.Request;
import io.rollcall.server.registry.ModelCommand.Reset;
import io.rollcall.server.registry.ModelCommand.Sweep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Generates random registry commands. To reach interesting cases, the commands mostly use a node's current or past
 * incarnations (session ids), and Raft terms close to the current one. Incarnation numbers are deliberately reused
 * across nodes, so the tests fail if the registry confuses the sessions of different nodes.
 */
final class RandomCommands {
    private final Random random;
    private final int nodes;
    private final RegistryModel model;
    private final Map<RegistryModel.Session, Incarnation> incarnations;
    private final Map<Integer, Long> lastFresh = new HashMap<>();

    // These choices last for a whole sequence. Otherwise, for example, an early term would rule out L5 in most runs.
    private final int percentJoining;
    private final boolean isWhenEmpty;
    private final boolean usesTerms;

    /** @param incarnations maps each session of the reference model to its incarnation in the real registry */
    RandomCommands(
            Random random, int nodes, RegistryModel model, Map<RegistryModel.Session, Incarnation> incarnations) {
        this.random = random;
        this.nodes = nodes;
        this.model = model;
        this.incarnations = incarnations;
        this.percentJoining = 45 * random.nextInt(3);
        this.isWhenEmpty = random.nextBoolean();
        this.usesTerms = random.nextInt(3) > 0;
    }

    ModelCommand next() {
        int kind = random.nextInt(100);
        int node = node();
        if (kind < 35) {
            return register(node);
        }
        if (kind < 47) {
            long epoch = random.nextInt(4) > 0 ? model.epoch : epochNearCurrent();
            return new Ready(node, incarnation(node, 5), epoch, random.nextInt(3) == 0, random.nextInt(4) == 0);
        }
        if (kind < 49) {
            return new ModelCommand.Exit(node, incarnation(node, 5));
        }
        if (kind < 54) {
            boolean byOperator = random.nextInt(3) == 0;
            return new Remove(node, byOperator && random.nextBoolean() ? 0 : incarnation(node, 5), byOperator);
        }
        if (kind < 57) {
            return new ModelCommand.Withdraw(node, incarnation(node, 5), usesTerms ? term() : 0);
        }
        if (kind < 76) {
            return new Report(
                    node,
                    incarnation(node, 5),
                    random.nextBoolean() ? node : node(),
                    usesTerms ? term() : 0,
                    random.nextBoolean());
        }
        if (kind < 79) {
            long epoch = random.nextBoolean() ? 0 : model.epoch - random.nextInt(2);
            return new Reset(random.nextBoolean(), Math.max(0, epoch));
        }
        if (kind < 84 && isWhenEmpty) {
            return new Request(node, incarnation(node, 5), random.nextInt(4) > 0, random.nextInt(4) > 0);
        }
        if (kind == 84 && model.term == 0) {
            return new EndConflict();
        }
        if (kind > 95) {
            int other = node();
            return new ModelCommand.Kill(node, incarnation(node, 5), other, incarnation(other, 5));
        }
        return new Sweep(verdicts(), incarnations);
    }

    private Register register(int node) {
        long incarnation = incarnation(node, 40);
        return new Register(
                node,
                5000 + random.nextInt(2),
                incarnation,
                random.nextInt(4) > 0 ? 0 : epochNearCurrent(),
                incarnation != 0 && random.nextInt(100) < percentJoining,
                random.nextInt(8) > 0,
                isWhenEmpty);
    }

    private int node() {
        return random.nextInt(nodes);
    }

    /**
     * Returns a new incarnation with a probability of {@code percentFresh} percent. Otherwise returns the node's
     * current incarnation, the incarnation of one of its ended sessions, or 0 for none.
     */
    private long incarnation(int node, int percentFresh) {
        if (random.nextInt(100) < percentFresh) {
            return lastFresh.merge(node, 1L, Long::sum);
        }
        int choice = random.nextInt(10);
        RegistryModel.Entry entry = model.entries.get(node);
        List<RegistryModel.Session> ended = model.endedOf(node);
        if (choice < 6 && entry != null) {
            return entry.session.incarnation;
        }
        return choice < 9 && !ended.isEmpty() ? ended.get(random.nextInt(ended.size())).incarnation : 0;
    }

    private long epochNearCurrent() {
        return Math.max(1, model.epoch - 1 + random.nextInt(4));
    }

    private long term() {
        return switch (random.nextInt(6)) {
            case 0 -> 0;
            case 1 -> Math.max(1, model.term - 1 - random.nextInt(3));
            case 2, 3 -> model.term;
            default -> model.term + 1 + random.nextInt(2);
        };
    }

    private List<Sweep.Verdict> verdicts() {
        List<Sweep.Verdict> verdicts = new ArrayList<>();
        LeaseVerdict.Kind[] kinds = LeaseVerdict.Kind.values();
        for (int remaining = 1 + random.nextInt(3); remaining > 0; remaining--) {
            int node = node();
            RegistryModel.Entry entry = model.entries.get(node);
            List<RegistryModel.Session> ended = model.endedOf(node);
            boolean isPresent = entry != null && (ended.isEmpty() || random.nextInt(5) > 0);
            if (isPresent || !ended.isEmpty()) {
                RegistryModel.Session session = isPresent ? entry.session : ended.get(random.nextInt(ended.size()));
                verdicts.add(new Sweep.Verdict(session, kinds[random.nextInt(kinds.length)]));
            }
        }
        return verdicts;
    }
}
