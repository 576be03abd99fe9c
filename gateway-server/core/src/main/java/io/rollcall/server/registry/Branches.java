package io.rollcall.server.registry;

import java.util.ArrayList;
import java.util.List;

/**
 * Records the branch on which each revision of a namespace was created. Branches are similar to PostgreSQL timelines: a
 * new branch begins each time a gateway starts or takes over the namespace. A registry that is restored to an earlier
 * state reuses revision numbers, and the branch distinguishes the new revisions from the lost ones. Immutable.
 *
 * <p>The following example has four branches, whose numbers in hexadecimal are 7a, 1c, e0 and 44:
 *
 * <pre>
 *   after three gateway starts:       7a has revisions 1-57, 1c has 58-90, e0 has 91 and later
 *   after a restore to revision 70:   7a has revisions 1-57, 1c has 58-70, 44 has 71 and later
 * </pre>
 *
 * <p>The restore loses revisions 71 to 90 of branch 1c, and all of branch e0.
 *
 * <p>A branch is recorded only when its first change is made. A branch is dropped when all of its revisions are older
 * than the retained change history.
 *
 * @param oldestFirst the branches, each of which extends from its first revision to the start of the next branch
 * @param current the branch that future changes will belong to, or 0 if none is set
 */
public record Branches(List<Branch> oldestFirst, long current) {
    public Branches {
        oldestFirst = List.copyOf(oldestFirst);
    }

    /** @param first the first revision on this branch */
    public record Branch(long number, long first) {}

    static Branches none() {
        return new Branches(List.of(), 0);
    }

    /** Creates an instance from branches that were loaded from the store. */
    public static Branches of(List<Branch> oldestFirst) {
        return new Branches(oldestFirst, 0);
    }

    /**
     * Returns a copy in which future changes belong to the given branch. When this gateway becomes the namespace's
     * owner, it passes its own branch. Before it applies a commit that it has received from a shared store, it passes
     * the branch of that commit.
     */
    Branches startedAs(long number) {
        return new Branches(oldestFirst, number);
    }

    /**
     * Returns a copy that accounts for a newly created {@code revision}. If that revision is the first one on the
     * current branch, the branch is added to the list. At the same time, old branches are dropped if the namespace no
     * longer retains any of their changes.
     */
    Branches with(long revision) {
        int last = oldestFirst.size() - 1;
        if (current == 0 || (last >= 0 && oldestFirst.get(last).number() == current)) {
            return this;
        }
        List<Branch> retained = new ArrayList<>();
        for (int i = 0; i <= last; i++) {
            long next = i < last ? oldestFirst.get(i + 1).first() : revision;
            if (next > revision - RegistryStore.RETAINED_ENTRIES) {
                retained.add(oldestFirst.get(i));
            }
        }
        retained.add(new Branch(current, revision));
        return new Branches(retained, current);
    }

    /** Returns the number of the branch on which a revision was created, or 0 if that branch is unknown. */
    public long of(long revision) {
        for (int i = oldestFirst.size() - 1; i >= 0; i--) {
            if (oldestFirst.get(i).first() <= revision) {
                return oldestFirst.get(i).number();
            }
        }
        return revision == 0 ? current : 0;
    }

    /** Returns whether the given branch contains the revision. Revision 0 (an empty namespace) is on every branch. */
    boolean has(long number, long revision) {
        if (revision == 0) {
            return true;
        }
        for (int i = 0; i < oldestFirst.size(); i++) {
            if (oldestFirst.get(i).number() == number) {
                return i == oldestFirst.size() - 1
                        || revision < oldestFirst.get(i + 1).first();
            }
        }
        return false;
    }
}
