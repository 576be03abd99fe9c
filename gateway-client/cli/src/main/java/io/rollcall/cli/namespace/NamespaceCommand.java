package io.rollcall.cli.namespace;

import io.rollcall.admin.JoinTokenTypes.CreatedJoinToken;
import io.rollcall.admin.JoinTokenTypes.NewJoinToken;
import io.rollcall.admin.NamespaceTypes.CaRotation;
import io.rollcall.admin.NamespaceTypes.Configuration;
import io.rollcall.admin.NamespaceTypes.NamespaceChange;
import io.rollcall.admin.NamespaceTypes.NamespaceChangeResult;
import io.rollcall.admin.NamespaceTypes.NamespaceConfiguration;
import io.rollcall.admin.NamespaceTypes.NamespaceEnrollment;
import io.rollcall.admin.NamespaceTypes.NamespaceList;
import io.rollcall.admin.NamespaceTypes.NamespaceSummary;
import io.rollcall.admin.NamespaceTypes.NewNamespace;
import io.rollcall.admin.NamespaceTypes.UnservedNamespace;
import io.rollcall.cli.cluster.ClusterText;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.AdminCommand;
import io.rollcall.cli.connection.NamespacedCommand;
import io.rollcall.cli.connection.Reply;
import io.rollcall.cli.jointoken.JoinTokenCommand;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Confirmation;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import io.rollcall.text.ActionWarnings;
import io.rollcall.text.NaturalOrder;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The subcommands of {@code rollcall namespace}. */
@Command(
        name = "namespace",
        description = "Manages namespaces.",
        subcommands = {
            NamespaceCommand.Create.class,
            ApplyCommand.class,
            NamespaceCommand.ListAll.class,
            NamespaceCommand.Show.class,
            NamespaceCommand.Configure.class,
            NamespaceCommand.RotateCa.class,
            DeleteNamespaceCommand.class
        },
        footer = "  rollcall namespace create alpha")
public final class NamespaceCommand {

    @Command(
            name = "create",
            description = {
                "Creates a managed namespace, whose credentials the gateway issues.",
                "Unless the gateway sets them, heartbeat-interval is 5s and node-timeout 30s. If only one of the two is set, the other follows.",
                "If the namespace exists and has the given settings, the command only restarts its idle time, if it has one."
            },
            footer = {
                "  rollcall namespace create alpha",
                "  rollcall namespace create cache --bootstrap-policy when-empty",
                "  rollcall namespace create trial-7 --delete-when-idle 1h --join-token --uses 5 --ephemeral",
                "  rollcall namespace create alpha --kubernetes namespace=db,service-account=raft,stateful-set=raft,node-ids=1-5"
            })
    static final class Create extends NamespacedCommand {
        private static final int MAX_CREATIONS = 6;
        private static final String IDLE_TIME = "delete-when-idle";

        @Mixin
        private NamespaceOptions options = new NamespaceOptions();

        @Option(
                names = "--delete-when-idle",
                paramLabel = "DURATION",
                description = "Deletes the namespace after this time without a lease, enrollment, renewal or new join"
                        + " token, 10s to 30d. This cannot be added, changed or removed later.")
        private @Nullable String idleTime;

        @Option(
                names = "--join-token",
                description = "Also creates a join token that can be used for 1h, and prints only the token to standard"
                        + " output.")
        private boolean printsToken;

        @Option(
                names = "--uses",
                paramLabel = "N",
                description = "Number of nodes that the join token can enroll, 1 to 10000. Default: 1.")
        private @Nullable Integer uses;

        @Option(
                names = "--ephemeral",
                description = "Makes the join token enroll ephemeral nodes. Not for members with disks.")
        private boolean ephemeral;

        @Override
        protected void run(AdminClient api) {
            if (!printsToken && (uses != null || ephemeral)) {
                throw new IllegalArgumentException("--uses and --ephemeral require --join-token");
            }
            ObjectNode document = options.document();
            if (idleTime != null) {
                document.put(IDLE_TIME, idleTime);
            }
            NewNamespace body = new NewNamespace(namespace, NamespaceFile.request(document, Path::of));
            Reply<NamespaceChangeResult> created = api.send("POST", "/namespaces", body, NamespaceChangeResult.class);
            String result = "namespace " + namespace + " " + created.value().result();
            if (printsToken) {
                output.note(result);
                Reply<CreatedJoinToken> token = createToken(api, body, document.has(IDLE_TIME));
                output.print(
                        Json.object(created).putPOJO("join_token", token),
                        token.value().token());
                JoinTokenCommand.explain(output, namespace, token.value().details());
                return;
            }
            output.print(created, result);
            NamespaceEnrollment enrollment =
                    Objects.requireNonNull(created.value().configuration()).enrollment();
            output.note(
                    enrollment != null && enrollment.kubernetesJoinToken() != null
                            ? "The audience for pods is " + enrollment.kubernetesAudience()
                                    + ". Pods enroll with this join token, which contains no secret: "
                                    + enrollment.kubernetesJoinToken()
                            : "To enroll a node, create a join token: rollcall join-token create " + namespace
                                    + adminOption());
        }

        /**
         * Creates the join token. While the request waits for a rate limit, the namespace is idle, and the gateway may
         * delete it. In that case, this method creates the namespace again.
         */
        private Reply<CreatedJoinToken> createToken(
                AdminClient api, NewNamespace namespaceRequest, boolean isThrowaway) {
            NewJoinToken request = new NewJoinToken(null, null, uses, null, ephemeral, null);
            for (int creations = 1; ; creations++) {
                try {
                    return api.send("POST", path("join-tokens"), request, CreatedJoinToken.class);
                } catch (AdminException e) {
                    if (!isThrowaway || e.exitCode() != ExitCode.NOT_FOUND || creations == MAX_CREATIONS) {
                        throw e;
                    }
                    api.send("POST", "/namespaces", namespaceRequest);
                }
            }
        }
    }

    @Command(
            name = "list",
            description = {
                "Lists the namespaces.",
                "A namespace that has data but is not served has the type unconfigured, damaged or deleting."
            },
            footer = "  rollcall namespace list --json")
    static final class ListAll extends AdminCommand {
        @Override
        protected void run(AdminClient api) {
            Reply<NamespaceList> all = api.get("/namespaces", NamespaceList.class);
            if (output.isJson()) {
                all.items("namespaces", NamespaceSummary.class).forEach(output::json);
                all.items("unserved", UnservedNamespace.class).forEach(output::json);
                return;
            }
            Stream<List<String>> served = all.value().namespaces().stream()
                    .sorted(Comparator.comparing(NamespaceSummary::name, NaturalOrder::compare))
                    .map(it -> List.of(
                            it.name(),
                            NamespaceFormat.type(it.origin()),
                            it.cluster().health(),
                            ClusterText.readyCount(it.cluster()),
                            ClusterText.leaderId(it.cluster())));
            Stream<List<String>> unserved = all.value().unserved().stream()
                    .map(it ->
                            List.of(it.name(), it.cause(), it.cause().equals("damaged") ? "unknown" : "-", "-", "-"));
            output.table(
                    List.of("NAMESPACE", "TYPE", "HEALTH", "READY", "LEADER"),
                    Stream.concat(served, unserved).toList());
        }
    }

    @Command(
            name = "show",
            description = "Shows a namespace's settings and CAs, and the join token for pods.",
            footer = "  rollcall namespace show alpha")
    static final class Show extends NamespacedCommand {
        @Option(
                names = "--document",
                description =
                        "Prints a managed namespace as a file for 'namespace apply', with the keys that are set and that you may set.")
        private boolean printsDocument;

        @Override
        protected void run(AdminClient api) {
            Reply<NamespaceConfiguration> details = api.get(path(), NamespaceConfiguration.class);
            if (!printsDocument) {
                NamespaceFormat.print(output, details);
                return;
            }
            JsonNode document = details.value().configuration().document();
            if (document == null || !document.isObject()) {
                throw new IllegalArgumentException(
                        "--document: " + namespace + " has an external CA, whose files the gateway does not return");
            }
            ObjectNode file = JsonNodeFactory.instance.objectNode();
            file.putObject("namespaces").set(namespace, document);
            if (output.isJson()) {
                output.json(file);
            } else {
                NamespaceFile.format(file).lines().forEach(line -> output.print(Map.of(), line));
            }
        }
    }

    @Command(
            name = "configure",
            description = {
                "Changes the given settings of a namespace, and keeps the others.",
                "It asks before it replaces a Kubernetes rule with one for other pods."
            },
            footer = {
                "  rollcall namespace configure alpha --set credential-lifetime=12h",
                "  rollcall namespace configure alpha --set heartbeat-interval=10s --set node-timeout=1m",
                "  rollcall namespace configure alpha --kubernetes default"
            })
    static final class Configure extends NamespacedCommand {
        @Mixin
        private NamespaceOptions options = new NamespaceOptions();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        protected void run(AdminClient api) {
            ObjectNode document = options.document();
            if (document.isEmpty()) {
                throw new IllegalArgumentException("give at least one setting to change (see --help)");
            }
            NamespaceChange body = NamespaceFile.request(document, Path::of);
            if (document.path("kubernetes").isObject()) {
                JsonNode settings = api.get(path(), Configuration.class).value().settings();
                confirmReplacement(settings.path("kubernetes"), document.path("kubernetes"));
            }
            Reply<NamespaceChangeResult> reply = api.send("PATCH", path(), body, NamespaceChangeResult.class);
            NamespaceFormat.print(output, reply.as(NamespaceConfiguration.class));
            reply.value().warnings().forEach(warning -> output.warn(warning, Map.of("namespace", namespace)));
            if (document.has("kubernetes")) {
                output.warn(ActionWarnings.OF_CHANGING_A_KUBERNETES_RULE, Map.of("namespace", namespace));
            }
            options.warnIfRisky(output);
        }

        /**
         * Prompts for confirmation if the new Kubernetes rule admits other pods than the current one. A namespace has
         * only one rule, so a user who means to add a second StatefulSet would lock out the first one.
         */
        private void confirmReplacement(JsonNode current, JsonNode next) {
            boolean hasOtherPods = Stream.of("namespace", "service-account", "stateful-set", "issuer")
                    .anyMatch(field -> !current.path(field).equals(next.path(field)));
            if (current.isObject() && hasOtherPods) {
                confirmation.require(
                        output,
                        "Replace the Kubernetes rule of " + namespace + "?",
                        List.of(
                                "A namespace has only one Kubernetes rule, so the new one replaces "
                                        + NamespaceFormat.rule(current) + ".",
                                "That rule's pods can then neither enroll nor renew. To admit a second workload, give"
                                        + " it a join token or its own namespace."));
            }
        }
    }

    @Command(
            name = "rotate-ca",
            description = {
                "Replaces a namespace's CA without interrupting its nodes.",
                "The new CA signs as soon as every holder of an unexpired certificate trusts it. The old CA is retired as soon as no holder uses it."
            },
            footer = "  rollcall namespace rotate-ca alpha")
    static final class RotateCa extends NamespacedCommand {
        @Option(
                names = "--immediately",
                description =
                        "Signs with the new CA without waiting until all nodes trust it. This recovers a namespace whose master key was lost or replaced.")
        private boolean immediately;

        @Option(
                names = "--force",
                description = "Takes the next step of the current rotation without waiting for outdated nodes.")
        private boolean force;

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        protected void run(AdminClient api) {
            if (immediately || force) {
                confirmation.require(
                        output,
                        "Rotate the CA of " + namespace + " without waiting for its nodes?",
                        List.of(
                                immediately
                                        ? "The new CA starts to issue credentials."
                                        : "The new CA starts to issue credentials. If it already does, the old CA's certificates stop working.",
                                ActionWarnings.OF_FORCING_A_ROTATION));
            }
            NamespaceFormat.print(
                    output,
                    api.send(
                            "POST",
                            path("rotate-ca"),
                            new CaRotation(immediately, force, null),
                            NamespaceConfiguration.class));
            output.note("The rotation completes automatically. To follow it, run: rollcall node list " + namespace
                    + adminOption());
        }
    }
}
