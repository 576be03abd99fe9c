package io.rollcall.server.admin.jointoken.connect;

import io.javalin.http.Context;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.text.Durations;
import java.time.Duration;

/**
 * The values in the form that creates a join token, as the user typed them.
 *
 * @param identity a node id, a range of node ids, a name such as {@code reader/prometheus}, or empty for the next free
 *     node id
 */
public record TokenFields(String identity, String uses, String lifetime, boolean ephemeral, String description) {

    /** Each start of an experiment's program is a new node, and so uses the token once more. */
    static TokenFields suggested(String identity, BootstrapPolicy policy) {
        if (policy == BootstrapPolicy.WHEN_EMPTY && identity.isEmpty()) {
            return new TokenFields("", "1000", "24h", false, "");
        }
        JoinTokenOptions options = JoinTokenOptions.DEFAULT;
        return new TokenFields(
                identity, Integer.toString(options.maxUses()), Durations.format(options.lifetime()), false, "");
    }

    static TokenFields submitted(Context ctx) {
        return new TokenFields(
                Parameters.formValue(ctx, "identity"),
                Parameters.formValue(ctx, "uses"),
                Parameters.formValue(ctx, "lifetime"),
                !Parameters.formValue(ctx, "ephemeral").isEmpty(),
                Parameters.formValue(ctx, "description"));
    }

    /** @throws IllegalArgumentException if a field is invalid; the message names it */
    JoinTokenOptions parse() {
        // Text that is not a number becomes 0, which JoinTokenOptions refuses with a message that gives the valid
        // range.
        int maxUses = uses.matches("[0-9]{1,9}") ? Integer.parseInt(uses) : 0;
        Duration duration = Parameters.duration("token lifetime", lifetime, JoinTokenOptions::parseLifetime);
        if (identity.isEmpty() || identity.matches("[0-9]+-[0-9]+")) {
            NodeIdRange range = identity.isEmpty() ? NodeIdRange.DEFAULT : NodeIdRange.parse(identity);
            return new JoinTokenOptions(null, range, maxUses, duration, ephemeral, description);
        }
        IdentityName name = IdentityName.parse(identity.matches("[0-9]+") ? "node/" + identity : identity);
        return new JoinTokenOptions(name, null, maxUses, duration, ephemeral, description);
    }
}
