package io.rollcall.cli.supervisor;

import io.rollcall.process.SupervisorStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One node's part in choosing the member from which a stopped cluster restarts (S2). An instance is valid only while
 * the node's server stays stopped. Performs no I/O.
 *
 * <p>Each member publishes its position with a random ticket. The sum of all members' tickets names a round. A member
 * that sees all offers confirms their round, and the winner starts when all have confirmed the same one:
 *
 * <pre>
 *   node   position   ticket   round
 *   1      -1         5        21
 *   2      90         7        21      starts, because it has the highest position, and then the lowest id
 *   3      90         9        21
 * </pre>
 *
 * <p>Each member drew its ticket before any member confirmed the round, and still held it when it confirmed. All
 * servers were therefore stopped at the same moment, at these positions. The offers alone would not prove that, because
 * a delayed request or a restored gateway can bring back the offer of a node that is running.
 */
final class Recovery {
    /** The position of empty or partial data, which never wins. */
    static final long NO_DATA = -1;

    static final String POSITION = "(-1|\\d{1,18})";

    private static final Pattern OFFER =
            Pattern.compile("position " + POSITION + ", ticket (\\p{XDigit}{1,16}), round (\\p{XDigit}{1,16})");

    private final int self;
    private final MemberList members;
    private final RandomGenerator random;
    private Offer own;

    /** Whether the current ticket has confirmed a round that another node wins. */
    private boolean hasConceded;

    private record Offer(int node, long position, long ticket, long round) {}

    Recovery(int self, MemberList members, long position, RandomGenerator random) {
        this.self = self;
        this.members = members;
        this.random = random;
        this.own = new Offer(self, position, random.nextLong(), 0);
    }

    /** Returns the text to publish after each call of {@link #advance}. */
    String offer() {
        return "position " + own.position() + ", ticket " + Long.toHexString(own.ticket()) + ", round "
                + Long.toHexString(own.round());
    }

    /**
     * Returns what the recovery waits for, or empty if this node must recover now.
     *
     * @param others what the other nodes have published, by id. It may be outdated or malformed.
     */
    Optional<String> advance(Map<Integer, SupervisorStatus> others) {
        for (Map.Entry<Integer, SupervisorStatus> other : others.entrySet()) {
            if (!other.getValue().members().equals(members.text())) {
                return Optional.of("nodes " + self + " and " + other.getKey() + " to use the same --members");
            }
        }
        List<Offer> offers = new ArrayList<>(List.of(own));
        for (int id : members.without(self)) {
            SupervisorStatus status = others.get(id);
            if (status == null) {
                return Optional.of("node " + id + " to return; if it is gone for good, start an empty node with its ID,"
                        + " which loses the writes that only it has");
            }
            Matcher offer = OFFER.matcher(status.offer());
            if (!offer.matches()) {
                return Optional.of("node " + id + " to become ready or to report its position");
            }
            long ticket = Long.parseUnsignedLong(offer.group(2), 16);
            offers.add(
                    new Offer(id, Long.parseLong(offer.group(1)), ticket, Long.parseUnsignedLong(offer.group(3), 16)));
        }
        return confirm(offers);
    }

    private Optional<String> confirm(List<Offer> offers) {
        Offer winner = Collections.max(
                offers, Comparator.comparingLong(Offer::position).thenComparingInt(offer -> -offer.node()));
        if (winner.position() == NO_DATA) {
            return Optional.of("a member that has complete data");
        }
        long round = offers.stream().mapToLong(Offer::ticket).sum();
        // The other winner may have started. A new ticket makes it confirm again, which it does only while stopped.
        long ticket = winner.node() == self && hasConceded ? random.nextLong() : own.ticket();
        boolean isConfirmed = ticket == own.ticket() && offers.stream().allMatch(offer -> offer.round() == round);
        own = new Offer(self, own.position(), ticket, round);
        hasConceded = winner.node() != self;
        if (winner.node() != self) {
            return Optional.of("node " + winner.node() + " to recover from position " + winner.position());
        }
        return isConfirmed
                ? Optional.empty()
                : Optional.of("the other members to confirm that position " + own.position() + " is the highest");
    }
}
