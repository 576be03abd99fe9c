package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.store.audit.AuditShares.Excess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditSharesTest {
    private final Tenants tenants = new Tenants();
    private final AuditShares shares = new AuditShares(tenants);
    private final List<Chain> chains = new ArrayList<>();

    private String add(String name, long bytes) {
        chains.add(new Chain(name, ChainHead.NONE, 0, bytes));
        return name;
    }

    @Test
    void i4_deletedNamespacesWithoutATeam_countAsOneTenant() {
        tenants.putDeleted(add("reused", 10_000), null);
        tenants.put("reused", null);
        for (int i = 0; i < 2_000; i++) {
            tenants.putDeleted(add("run-" + i, 10), null);
        }

        assertThat(shares.exceeded(chains, 20_000)).hasSize(2_000).allMatch(Excess::isDeleted);
    }

    @Test
    void i4_theChainsOfATeam_togetherLoseOnlyItsExcess() {
        tenants.put(add("ml-a", 500), "ml");
        tenants.put(add("ml-b", 490), "ml");
        tenants.put(add("ml-c", 10), "ml");

        assertThat(shares.exceeded(chains, 900)).map(Excess::bytes).containsExactly(100L, 0L);
    }

    @Test
    void i4_aTeamsOwnChain_countsTowardItsShare() {
        add(Chain.GATEWAY, 500);
        add(Chain.TEAM_PREFIX + "ml", 400);
        tenants.put(add("ml-db", 200), "ml");

        assertThat(shares.exceeded(chains, 1_000)).containsExactly(new Excess(chains.get(1), 100, false));
    }
}
