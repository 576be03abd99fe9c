package io.rollcall.cli.supervisor;

import io.rollcall.protocol.SupervisorStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One node's part in choosing the member from which a stopped cluster restarts (S2). An instance is valid only while
 * the node's server stays stopped. Immutable.
 *
 * <p>Some servers, such as Galera, cannot restart their cluster on their own after all members have stopped, so their
 * supervisors choose the member with the most recent data.
 *
 * <p>Each member publishes an offer, which consists of its position (how recent its data is) and a random number, the
 * ticket. Once a member sees the offers of all members, it also publishes the sum of their tickets, which is called the
 * round. When all members have published the same round, the member with the highest position starts its server. The
 * lowest ID breaks a tie. In this example, node 2 starts:
 *
 * <pre>
 *   node   position   ticket   round
 *   1      -1         5        21
 *   2      90         7        21
 *   3      90         9        21
 * </pre>
 *
 * <p>The offers alone would not prove that all servers are stopped, because a delayed request or a restored gateway can
 * bring back the old offer of a node that is running. Equal rounds do prove it. A member holds a ticket only while its
 * server is stopped, and discards the ticket when the server starts. The round depends on every ticket. Each server was
 * therefore already stopped when the first member published the round, and stayed stopped until its own member
 * published the same round. So there was a moment at which all servers were stopped at these positions.
 *
 * @param hasConceded whether this node has agreed that another node wins, by publishing a round with its current ticket
 * @param missing what the recovery waits for, or empty if this node has won and must start its server now
 */
record Recovery(Offer own, boolean hasConceded, String missing) {
    /** The position that a member reports if its data is missing or incomplete. That member is never chosen. */
    static final long NO_DATA = -1;

    static final String POSITION = "(-1|\\d{1,18})";

    private static final Pattern OFFER =
            Pattern.compile("position " + POSITION + ", ticket (\\p{XDigit}{1,16}), round (\\p{XDigit}{1,16})");

    record Offer(int node, long position, long ticket, long round) {}

    static Recovery begin(int self, long position, long ticket) {
        return new Recovery(new Offer(self, position, ticket, 0), false, "the other members");
    }

    /** Returns this node's position, ticket and round as the text that it publishes in its metadata. */
    String offer() {
        return "position " + own.position() + ", ticket " + Long.toHexString(own.ticket()) + ", round "
                + Long.toHexString(own.round());
    }

    /**
     * Compares the positions that the members have published, and returns this node's next state in the recovery.
     *
     * @param others what the other nodes have published, by id. It may be outdated or malformed.
     * @param freshTicket a random number that has not been used yet
     */
    Recovery advance(MemberList members, Map<Integer, SupervisorStatus> others, long freshTicket) {
        int self = own.node();
        for (Map.Entry<Integer, SupervisorStatus> other : others.entrySet()) {
            if (!other.getValue().members().equals(members.text())) {
                return waitFor("nodes " + self + " and " + other.getKey() + " to use the same --members");
            }
        }
        List<Offer> offers = new ArrayList<>(List.of(own));
        for (int id : members.without(self)) {
            SupervisorStatus status = others.get(id);
            if (status == null) {
                return waitFor("node " + id + " to return; if it is gone for good, start an empty node with its ID,"
                        + " which loses the writes that only it has");
            }
            Matcher offer = OFFER.matcher(status.offer());
            if (!offer.matches()) {
                return waitFor("node " + id
                        + " to become ready or to report its position; if its server hangs, restart its service");
            }
            long ticket = Long.parseUnsignedLong(offer.group(2), 16);
            offers.add(
                    new Offer(id, Long.parseLong(offer.group(1)), ticket, Long.parseUnsignedLong(offer.group(3), 16)));
        }
        return confirm(offers, freshTicket);
    }

    private Recovery confirm(List<Offer> offers, long freshTicket) {
        Offer winner = Collections.max(
                offers, Comparator.comparingLong(Offer::position).thenComparingInt(offer -> -offer.node()));
        if (winner.position() == NO_DATA) {
            return waitFor("a member that has complete data");
        }
        long round = offers.stream().mapToLong(Offer::ticket).sum();
        boolean isWinner = winner.node() == own.node();
        // This node may have the highest position now, although it agreed earlier that another node wins. That other
        // node may already have started its server, so this node needs new proof that all servers are stopped. It
        // therefore picks a new random ticket, which changes the round (the sum of all tickets). Every member must then
        // publish the new round, and a member does that only while its server is stopped.
        long ticket = isWinner && hasConceded ? freshTicket : own.ticket();
        Offer next = new Offer(own.node(), own.position(), ticket, round);
        if (!isWinner) {
            return new Recovery(next, true, "node " + winner.node() + " to recover from position " + winner.position());
        }
        boolean isConfirmed = !hasConceded && offers.stream().allMatch(offer -> offer.round() == round);
        String confirmation = "the other members to confirm that position " + own.position() + " is the highest";
        return new Recovery(next, false, isConfirmed ? "" : confirmation);
    }

    private Recovery waitFor(String event) {
        return new Recovery(own, hasConceded, event);
    }
}
