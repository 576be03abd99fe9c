package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.process.SupervisorStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link StartRule} and {@link Recovery} with crashes, lost disks and a gateway that delays, reorders and repeats
 * what the nodes publish. The servers behave like Galera: they commit writes in one order but at different times, and
 * restore their last quorum by themselves if all of its members restart.
 */
class RecoverySimulationTest {
    private static final int FAULTY_STEPS = 1_500;
    private static final int CALM_STEPS = 2_000;

    @Test
    void s2_neverTwoRecoveries_andNeverOneFromAMemberThatIsBehind() {
        int seeds = Integer.getInteger("rollcall.seeds", Boolean.getBoolean("rollcall.all") ? 100_000 : 1_000);
        long first = Long.getLong("rollcall.seed", 0);
        long recoveries = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            recoveries += new World(seed).run();
        }
        System.out.println(recoveries + " recoveries in " + seeds + " seeds");
        assertThat(recoveries).isGreaterThan(seeds);
    }

    @Test
    void s2_aReplayedRound_doesNotStartANodeThatHasConceded() {
        MemberList members = new MemberList(List.of(1, 2));
        SplittableRandom random = new SplittableRandom(1);
        Recovery one = new Recovery(1, members, 5, random);
        Recovery twoWithoutItsDisk = new Recovery(2, members, Recovery.NO_DATA, random);
        twoWithoutItsDisk.advance(Map.of(1, offering(members, one.offer())));
        Recovery two = new Recovery(2, members, 9, random);
        two.advance(Map.of(1, offering(members, one.offer())));
        one.advance(Map.of(2, offering(members, two.offer())));
        assertThat(two.advance(Map.of(1, offering(members, one.offer())))).isEmpty();

        for (int replay = 0; replay < 3; replay++) {
            assertThat(one.advance(Map.of(2, offering(members, twoWithoutItsDisk.offer()))))
                    .isPresent();
        }
    }

    @Test
    void s2_otherMemberListsAndMalformedOffers_blockTheRecovery() {
        MemberList members = new MemberList(List.of(2, 1));
        Recovery one = new Recovery(1, members, 5, new SplittableRandom(1));
        Recovery two = new Recovery(2, members, 4, new SplittableRandom(2));
        two.advance(Map.of(1, offering(members, one.offer())));
        SupervisorStatus valid = offering(members, two.offer());
        assertThat(one.advance(Map.of(2, valid)))
                .hasValue("the other members to confirm that position 5 is the highest");

        assertThat(one.advance(Map.of(2, valid, 3, offering(new MemberList(List.of(1, 2, 3)), ""))))
                .hasValue("nodes 1 and 3 to use the same --members");
        assertThat(one.advance(Map.of(2, offering(members, two.offer().replace("position 4", "position x")))))
                .hasValue("node 2 to become ready or to report its position");
        assertThat(one.advance(Map.of(2, valid))).isEmpty();
    }

    @Test
    void s2_aMissingMember_blocksTheRecovery_andTheAdviceWarnsOfDataLoss() {
        Recovery one = new Recovery(1, new MemberList(List.of(1, 2)), 5, new SplittableRandom(1));
        assertThat(one.advance(Map.of()).orElseThrow()).contains("node 2 to return", "loses the writes");
    }

    /** The simulation needs more seeds than the default run has to find a violation of this rule. */
    @Test
    void s2_aMemberThatWasBlocked_neverRestoresItsOldQuorum() {
        StartRule rule = new StartRule(true, true, true, true);

        assertThat(rule.withoutGateway()).isEmpty();
        assertThat(rule.withGateway(true)).hasValue(Role.JOIN);
    }

    private static SupervisorStatus offering(MemberList members, String offer) {
        return new SupervisorStatus("", members.text(), "", offer, "");
    }

    private record Listing(String offer, boolean isReady) {}

    private static final class Member {
        final int id;
        final List<Listing> published = new ArrayList<>(List.of(new Listing("", true)));

        /** The index of the listing that this node sees, by the other node's id. */
        final int[] seen = new int[6];

        long position;
        boolean hasOffered;
        boolean hasBeenReady = true;
        Set<Member> savedQuorum;
        boolean isUp = true;
        Recovery recovery;

        /** Null while the server is stopped. */
        Role role = Role.RESTART;

        Member(int id) {
            this.id = id;
        }

        void publish(String offer, boolean isReady) {
            Listing listing = new Listing(offer, isReady);
            if (!listing.equals(published.get(published.size() - 1))) {
                published.add(listing);
            }
        }
    }

    private static final class World {
        private final long seed;
        private final SplittableRandom random;
        private final List<Member> members;
        private final MemberList ids;
        private Set<Member> quorum;
        private boolean isCalm;
        private int recoveries;

        World(long seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            members = IntStream.rangeClosed(1, random.nextInt(2, 6))
                    .mapToObj(Member::new)
                    .toList();
            ids = new MemberList(members.stream().map(member -> member.id).toList());
            setQuorum(new HashSet<>(members));
        }

        int run() {
            int stepsPerFault = random.nextInt(5, 60);
            for (int step = 0; step < FAULTY_STEPS; step++) {
                if (random.nextInt(stepsPerFault) == 0) {
                    injectFault(any());
                }
                step(any());
            }
            isCalm = true;
            for (int step = 0; step < CALM_STEPS && quorum.size() < members.size(); step++) {
                step(any());
            }
            require(quorum.size() == members.size(), "the cluster did not return");
            return recoveries;
        }

        private Member any() {
            return members.get(random.nextInt(members.size()));
        }

        private void injectFault(Member member) {
            switch (random.nextInt(6)) {
                case 0 -> {
                    quorum = Set.of();
                    members.forEach(this::crash);
                }
                case 1 -> quorum = Set.of(); // The network has split.
                case 2 -> {
                    crash(member);
                    if (members.stream().anyMatch(other -> other != member && other.position >= 0)) {
                        member.position = Recovery.NO_DATA;
                        member.hasOffered = false;
                        member.hasBeenReady = false;
                        member.savedQuorum = null;
                    }
                }
                case 3 ->
                    members.forEach(
                            other -> member.seen[other.id] = Math.max(0, member.seen[other.id] - random.nextInt(8)));
                default -> crash(member);
            }
        }

        private void crash(Member member) {
            member.isUp = false;
            member.role = null;
            member.recovery = null;
            Set<Member> rest = new HashSet<>(quorum);
            if (rest.remove(member)) {
                // After a clean stop, even a single member keeps the quorum.
                setQuorum(rest.size() > 1 || random.nextBoolean() ? rest : Set.of());
            }
        }

        private void setQuorum(Set<Member> next) {
            quorum = next;
            next.forEach(member -> member.savedQuorum = next);
        }

        private void step(Member member) {
            for (Member other : members) {
                int latest = other.published.size() - 1;
                member.seen[other.id] = isCalm ? latest : random.nextInt(member.seen[other.id], latest + 1);
            }
            if (!member.isUp) {
                member.isUp = isCalm || random.nextInt(3) == 0;
            } else if (member.role == null) {
                chooseRole(member);
            } else if (quorum.contains(member)) {
                member.position = highestPosition() + random.nextInt(2);
                member.hasOffered = false;
                member.hasBeenReady = true;
                member.publish("", true);
            } else {
                seekQuorum(member);
            }
        }

        private long highestPosition() {
            return members.stream().mapToLong(member -> member.position).max().orElseThrow();
        }

        private boolean seesReadyMember(Member member) {
            return members.stream()
                    .anyMatch(other -> other != member
                            && other.published.get(member.seen[other.id]).isReady());
        }

        /** Follows {@code MemberSupervisor.findRole}. */
        private void chooseRole(Member member) {
            StartRule rule = new StartRule(member.position >= 0, member.hasBeenReady, member.hasOffered, true);
            boolean hasGateway = isCalm || random.nextInt(4) > 0;
            member.role = (hasGateway ? rule.withGateway(seesReadyMember(member)) : rule.withoutGateway()).orElse(null);
            if (member.role == null && hasGateway) {
                offer(member);
            }
            if (member.role != null) {
                member.recovery = null;
            }
        }

        private void offer(Member member) {
            if (member.recovery == null) {
                member.hasOffered = true;
                member.recovery = new Recovery(member.id, ids, member.position, random);
            }
            Map<Integer, SupervisorStatus> others = new HashMap<>();
            for (Member other : members) {
                others.put(
                        other.id,
                        offering(ids, other.published.get(member.seen[other.id]).offer()));
            }
            others.remove(member.id);
            if (member.recovery.advance(others).isEmpty()) {
                member.role = Role.RECOVER;
                recoveries++;
            } else {
                member.publish(member.recovery.offer(), false);
            }
        }

        private void seekQuorum(Member member) {
            Set<Member> saved = member.savedQuorum;
            if (member.role == Role.RECOVER) {
                require(member.position == highestPosition(), "a member that is behind has recovered");
                form(Set.of(member));
            } else if (saved != null
                    && saved.stream().allMatch(it -> it.role == Role.RESTART && it.savedQuorum == saved)) {
                form(saved);
            } else if (!quorum.isEmpty() && random.nextBoolean()) {
                Set<Member> larger = new HashSet<>(quorum);
                larger.add(member);
                member.position = highestPosition();
                setQuorum(larger);
            } else {
                member.publish("", false);
                if (!seesReadyMember(member) && random.nextBoolean()) {
                    member.role = null;
                }
            }
        }

        private void form(Set<Member> first) {
            require(quorum.isEmpty(), "two clusters are running");
            setQuorum(new HashSet<>(first));
            first.forEach(member -> member.role = Role.RESTART);
        }

        private void require(boolean condition, String violation) {
            if (!condition) {
                throw new AssertionError("seed " + seed + ": " + violation);
            }
        }
    }
}
