package io.rollcall.server.admin.jointoken.connect;

import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.TrustReport;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.QueryString;
import io.rollcall.server.admin.web.ShellCommand;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.text.ShellWords;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The model of the "Connect a node" page.
 *
 * @param namespaces the names of the available namespaces
 * @param namespace the selected namespace, or an empty string if the user cannot access any
 * @param trust what the namespace trusts, or empty if this gateway cannot use its files
 */
public record ConnectModel(
        List<String> namespaces,
        String namespace,
        Optional<TrustReport> trust,
        int node,
        Diagnosis diagnosis,
        Language language,
        BootstrapPolicy policy,
        GatewayView gateway,
        Instant now) {

    public String credentialsDirectory() {
        return namespace() + "/node-" + node();
    }

    public String spiffeId() {
        return "spiffe://" + trust.map(TrustReport::trustDomain).orElse("TRUST-DOMAIN") + "/ns/" + namespace + "/node/"
                + node;
    }

    public String sampleCode() {
        return language.sample(policy, credentialsDirectory(), node);
    }

    /** Returns the command from which every sample gets the gateway's address and the credentials. */
    public String environment() {
        return "export ROLLCALL_TARGET=" + ShellWords.quote(gateway.address()) + " ROLLCALL_CREDENTIALS="
                + credentialsDirectory();
    }

    public String urlFor(Language other) {
        return "/connect"
                + new QueryString()
                        .with("namespace", namespace())
                        .with("node", Integer.toString(node()))
                        .with("language", Parameters.enumValue(other));
    }

    /**
     * Returns an API path and a shell command for checking on this node without a browser. The API path reports the
     * node's progress in joining. The command, {@code rollcall doctor}, diagnoses the connection from the node's side.
     */
    ApiEquivalent api() {
        if (namespaces.isEmpty()) {
            return new ApiEquivalent("/api/v1/namespaces");
        }
        return new ApiEquivalent(
                "/api/v1/namespaces/" + namespace() + "/nodes/" + node() + "/joining",
                ShellCommand.ofNode("doctor", gateway.address(), namespace(), node()));
    }
}
