package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import java.util.Optional;

/** The part of {@link MemberRules} that refuses a volume, and advises the operator how to continue (S1, S3, S5). */
final class VolumeRules {
    static final String LOCKED_OUT =
            "this node's key was replaced or revoked, and its data is kept; to use this machine"
                    + " again, enroll new credentials, and read 'rollcall volume --help'";

    private static final String REJOIN =
            "to give up its data and join the running members, run 'rollcall volume rejoin'";
    private static final String RECOVER =
            "to form the cluster again from this data, read 'rollcall volume recover --help'";

    private VolumeRules() {}

    static String describeOtherCluster(String reported, String recorded) {
        return "the server's data belongs to the cluster " + reported + ", but this member to " + recorded + "; "
                + REJOIN + "; " + RECOVER;
    }

    static String describeOtherOwner(VolumeState state, String node) {
        return "the volume belongs to " + state.owner() + ", but the credentials to " + node
                + "; use each node's own volume";
    }

    /**
     * Returns the reason for refusing to start a server on a volume, or empty if there is none. This check needs no
     * credentials, so it also runs before the node enrolls.
     */
    static Optional<String> findRefusal(VolumeState state, boolean hasData, boolean mayAdopt, MemberList members) {
        return checkData(state, hasData, mayAdopt).or(() -> checkMemberList(state, mayAdopt, members));
    }

    /**
     * Requires {@code --members}, because without that list any node of the namespace could request the cluster's CA.
     *
     * <p>An adopted cluster (one that was formed without Rollcall) has no CA, so a member that holds such a cluster's
     * data may omit the list. A new, empty node needs the list even to join an adopted cluster. Otherwise, any node
     * could falsely claim that the cluster has no CA, and so make the new node run without TLS.
     */
    private static Optional<String> checkMemberList(VolumeState state, boolean mayAdopt, MemberList members) {
        boolean holdsAdoptedData =
                state.phase() == Phase.NEW ? mayAdopt : state.phase().keepsData() && state.has(Mark.WITHOUT_CA);
        if (members.ids().isEmpty() && !holdsAdoptedData) {
            return Optional.of("--members is required, so that no other node can become a peer or obtain the"
                    + " cluster's CA; list the node IDs of all members, as in --members 1,2,3");
        }
        return Optional.empty();
    }

    /**
     * Refuses a volume that has data although it should be empty, or is empty although it should have data. Only an
     * operator can resolve either case. Data on a new volume may belong to another cluster, and joining would overwrite
     * it. If a member's data is missing, its disk may not be mounted, and the member would rejoin without the writes
     * that it has acknowledged.
     */
    private static Optional<String> checkData(VolumeState state, boolean hasData, boolean mayAdopt) {
        String unknownData = "the volume holds data of unknown origin; pass --adopt only for a running cluster that was"
                + " formed without Rollcall. Otherwise, " + REJOIN + "; " + RECOVER;
        String nothingToAdopt =
                "--adopt is set, but the volume's directory data is empty; move the server's files there";
        String missingData = "this member's data is missing; mount it. If it is lost, run 'rollcall volume rejoin',"
                + " which gives up the writes that only this member had";
        return switch (state.phase()) {
            case NEW -> hasData == mayAdopt ? Optional.empty() : Optional.of(hasData ? unknownData : nothingToAdopt);
            case BOOTSTRAPPING, JOINING -> Optional.empty();
            case ADOPTING, FORCING, MEMBER -> hasData ? Optional.empty() : Optional.of(missingData);
            case COPY ->
                Optional.of("this volume is a copy, or a copy has taken its place as " + state.owner()
                        + ". Find out which has the data to keep, and stop the other; " + RECOVER + "; " + REJOIN);
            case LOCKED_OUT -> Optional.of(LOCKED_OUT);
            case ENDED ->
                Optional.of("a reset or a recovery has ended this node's cluster, and its data is kept. After a"
                        + " mistaken reset, " + RECOVER + ". Otherwise, " + REJOIN);
        };
    }
}
