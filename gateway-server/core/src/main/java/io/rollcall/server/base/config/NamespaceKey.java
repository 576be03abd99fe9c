package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;
import static io.rollcall.server.base.config.NamespaceKind.EXTERNAL;
import static io.rollcall.server.base.config.NamespaceKind.MANAGED;

import com.google.common.base.Strings;
import com.google.common.collect.Maps;
import io.rollcall.text.Durations;
import io.rollcall.text.InputText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.StringNode;

/**
 * The table of the keys of a {@link NamespaceDocument}.
 *
 * <p>To add a key, declare a constant here, and read its value from the namespace's {@link NamespaceSettings}. Files,
 * the API, the console's form, the command line and the audit log then support it. Unless its declaration says
 * otherwise, both kinds of namespace have the key, it can change, and only an administrator of all namespaces may set
 * it. Names are part of the stored format. Finally, regenerate the reference, and give the key a sample value in
 * {@code DeclaredNamespacesIT}.
 *
 * @param <T> the type of the key's value
 */
public final class NamespaceKey<T> {
    /** Who may set a key. Each constant includes the ones before it. */
    public enum Setter {
        /**
         * An administrator of all namespaces. This protects the keys that divide the gateway's capacity, and those that
         * make the gateway fetch a URL or accept another issuer's credentials.
         */
        CENTRAL,
        /** An administrator of the team that owns the namespace, if the namespace is managed. */
        TEAM,
        /** An administrator of the namespace, when configuring it. */
        NAMESPACE
    }

    /** The value that resets any setting to what a new namespace of the same kind gets. */
    public static final String DEFAULT = "default";

    public static final Duration MAX_CREDENTIAL_LIFETIME = Duration.ofDays(7);

    private static final List<NamespaceKey<?>> DECLARED = new ArrayList<>();

    public static final NamespaceKey<Boolean> IS_MANAGED = text(
                    "managed",
                    "false",
                    Setting::flag,
                    "Whether the gateway issues the credentials. Otherwise, the namespace needs trust-bundle and jwks.")
            .setBy(Setter.TEAM)
            .fixed()
            .notASetting();

    public static final NamespaceKey<String> BOOTSTRAP_POLICY = overriding(
                    Setting.BOOTSTRAP_POLICY,
                    "With once, the cluster bootstraps again only after a reset. With when-empty, it also does so when no ready"
                            + " member is left. Never use when-empty for a cluster with disks.")
            .setBy(Setter.NAMESPACE);

    public static final NamespaceKey<Duration> HEARTBEAT_INTERVAL = timing(
                    Setting.HEARTBEAT_INTERVAL, "1s to 1h", "Interval at which nodes send heartbeats, from 1s to 1h.")
            .setBy(Setter.NAMESPACE);

    public static final NamespaceKey<Duration> NODE_TIMEOUT = timing(
                    Setting.NODE_TIMEOUT,
                    "twice heartbeat-interval plus 3s to 1d",
                    "Time without a heartbeat after which a node fails. It is at least twice the interval plus 3s, and at"
                            + " most 1d.")
            .setBy(Setter.NAMESPACE);

    public static final NamespaceKey<Duration> CREDENTIAL_LIFETIME = text(
                    "credential-lifetime",
                    "24h",
                    text -> wholeSeconds(text, "30s", Durations.format(MAX_CREDENTIAL_LIFETIME)),
                    "Lifetime of certificates and tokens, from 30s to 7d. Pods get 1h unless this is set, and ephemeral nodes"
                            + " get at most 1h. Issued credentials keep their lifetime.")
            .onlyIn(MANAGED)
            .setBy(Setter.TEAM);

    public static final NamespaceKey<String> DISCOVERY_CREDENTIALS = oneOf(
                    "discovery-credentials",
                    List.of("both", "certificate"),
                    "Whether xDS clients need both a certificate and a token, or only a certificate.")
            .setBy(Setter.TEAM)
            .watched();

    /**
     * Makes the namespace a throwaway (E7). It is fixed, so that no later request can schedule a cluster's deletion.
     */
    public static final NamespaceKey<Duration> DELETE_WHEN_IDLE = text(
                    "delete-when-idle",
                    null,
                    text -> wholeSeconds(text, "10s", "30d"),
                    "Time without a lease, enrollment, renewal or new join token after which the gateway deletes the namespace,"
                            + " from 10s to 30d.")
            .onlyIn(MANAGED)
            .setBy(Setter.TEAM)
            .fixed();

    public static final NamespaceKey<KubernetesRule> KUBERNETES = new NamespaceKey<>(
                    "kubernetes",
                    null,
                    KubernetesRule::parse,
                    "Lets the pods of one StatefulSet enroll with their service account token, without a secret. Anyone who can"
                            + " start pods under that account can take any of the node IDs.")
            .withParts(KubernetesRule.PARTS, KubernetesRule::parts)
            .onlyIn(MANAGED)
            .watched();

    public static final NamespaceKey<Integer> QUOTA_NODES = quota(Setting.QUOTA_NODES);
    public static final NamespaceKey<Integer> QUOTA_CONNECTIONS = quota(Setting.QUOTA_CONNECTIONS);
    public static final NamespaceKey<Integer> QUOTA_NODE_IDS = quota(Setting.QUOTA_NODE_IDS);
    public static final NamespaceKey<Long> QUOTA_METADATA = quota(Setting.QUOTA_METADATA);
    public static final NamespaceKey<Integer> QUOTA_WRITE_RATE = quota(Setting.QUOTA_WRITE_RATE);
    public static final NamespaceKey<Integer> QUOTA_READ_RATE = quota(Setting.QUOTA_READ_RATE);
    public static final NamespaceKey<Integer> QUOTA_NODE_WRITE_RATE = quota(Setting.QUOTA_NODE_WRITE_RATE);

    // The following keys form the ExternalTrust. A document with one of them replaces all of them.

    static final NamespaceKey<String> TRUST_BUNDLE =
            trust(ExternalTrust.BUNDLE, "PEM file with the CAs that issue client certificates. Required.");

    static final NamespaceKey<String> CRL = trust(ExternalTrust.CRL, "PEM or DER file with the CRLs of those CAs.");

    static final NamespaceKey<String> JWKS =
            trust(ExternalTrust.JWKS, "Path or HTTPS URL of the key set that verifies tokens. Required.");

    static final NamespaceKey<String> JWKS_CA = trust(
            ExternalTrust.JWKS_CA,
            "PEM file with the CAs that verify the URL of the key set, instead of the JVM's trust store.");

    static final NamespaceKey<String> JWKS_RSA_ALGORITHM = oneOf(
                    ExternalTrust.RSA_ALGORITHM,
                    ExternalTrust.RSA_ALGORITHMS,
                    "Algorithm of the RSA keys that have no alg parameter.")
            .ofTrust();

    static final NamespaceKey<String> ISSUER = trust(
            ExternalTrust.ISSUER,
            "Value of every token's iss claim. Required unless token binding is off and token-claims is not set.");

    static final NamespaceKey<Boolean> REQUIRE_TOKEN_BINDING = text(
                    ExternalTrust.BINDING,
                    "true",
                    Setting::flag,
                    "Whether tokens must be bound to the client certificate.")
            .ofTrust();

    static final NamespaceKey<Map<String, String>> TOKEN_CLAIMS = new NamespaceKey<>(
                    ExternalTrust.CLAIMS,
                    null,
                    ListedClaims::parse,
                    "A map of top-level string claims that every token must match exactly. The token of a node or a reader then"
                            + " need not have the caller's ID in sub.")
            .ofTrust();

    static final NamespaceKey<String> AUDIENCE = trust(
            ExternalTrust.AUDIENCE,
            "Value that every token's aud claim must contain, instead of the gateway's audience.");

    static final NamespaceKey<Duration> MAX_TOKEN_LIFETIME = text(
                    ExternalTrust.MAX_LIFETIME,
                    null,
                    text -> Setting.MAX_TOKEN_LIFETIME.parse(text, Path.of("")),
                    "Maximum lifetime of a token, from 1s to 366d, instead of the gateway's max-token-lifetime.")
            .ofTrust();

    static final NamespaceKey<String> FORCE_REPLACE = trust(
            ExternalTrust.FORCE,
            "The gateway refuses an update that undoes a revocation or ends a check, and prints an ID. To apply the"
                    + " update anyway, set this key to that ID.");

    private final int index;
    private final String name;
    private final @Nullable String defaultText;
    private final Function<JsonNode, T> parser;
    private final String description;

    // Only the declarations above change these fields.
    private Function<T, JsonNode> formatter = value -> StringNode.valueOf(Settings.format(value));
    private @Nullable Setting<T> overridden;
    private @Nullable NamespaceKind onlyKind;
    private List<String> choices = List.of();
    private List<Part> parts = List.of();
    private Setter setter = Setter.CENTRAL;
    private boolean isSetting = true;
    private boolean isFixed;
    private boolean isWatched;

    /** One entry of a value that is a map. */
    public record Part(String name, boolean isRequired, String description) {}

    private NamespaceKey(String name, @Nullable String defaultText, Function<JsonNode, T> parser, String description) {
        this.index = DECLARED.size();
        this.name = name;
        this.defaultText = defaultText;
        this.parser = parser;
        this.description = description;
        DECLARED.add(this);
    }

    /** Declares a key with a single value. A number or a Boolean is parsed like the same value in quotes. */
    private static <T> NamespaceKey<T> text(
            String name, @Nullable String defaultText, Function<String, T> parser, String description) {
        Function<JsonNode, T> single = value -> {
            checkArgument(!value.isNull(), "has no value; give one, or remove the key");
            checkArgument(value.isValueNode(), "expected a single value");
            return parser.apply(InputText.trim(value.asString("")));
        };
        return new NamespaceKey<>(name, defaultText, single, description);
    }

    /** Declares a key whose default is the first of its choices. */
    private static NamespaceKey<String> oneOf(String name, List<String> choices, String description) {
        NamespaceKey<String> key = text(name, choices.getFirst(), text -> Setting.oneOf(text, choices), description);
        key.choices = choices;
        return key;
    }

    /** Declares a key that has the name and the syntax of a gateway-wide setting, whose value is its default. */
    private static <T> NamespaceKey<T> overriding(Setting<T> setting, String description) {
        NamespaceKey<T> key = text(setting.name(), null, text -> setting.parse(text, Path.of("")), description);
        key.overridden = setting;
        return key;
    }

    /**
     * Like {@link #overriding}, for a duration whose range in a namespace is narrower than the setting's. That range
     * depends on other values, so {@link LeaseTiming#requireNamespaceBounds} enforces it, but each refusal names it.
     */
    private static NamespaceKey<Duration> timing(Setting<Duration> setting, String range, String description) {
        Function<String, Duration> parser = text -> {
            try {
                return setting.parse(text, Path.of(""));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        String.valueOf(e.getMessage()).replace(setting.range(), range), e);
            }
        };
        NamespaceKey<Duration> key = text(setting.name(), null, parser, description);
        key.overridden = setting;
        return key;
    }

    private static <T> NamespaceKey<T> quota(Setting<T> setting) {
        return overriding(setting, setting.help());
    }

    private static NamespaceKey<String> trust(String name, String description) {
        return text(name, null, Setting::notEmpty, description).ofTrust();
    }

    private static Duration wholeSeconds(String text, String min, String max) {
        Duration duration = Durations.parse(text, min, max);
        checkArgument(duration.toNanosPart() == 0, "expected whole seconds");
        return duration;
    }

    private NamespaceKey<T> withParts(List<Part> declared, Function<T, Map<String, String>> values) {
        parts = declared;
        formatter = value -> JsonNodeFactory.instance
                .objectNode()
                .setAll(Maps.transformValues(values.apply(value), StringNode::valueOf));
        return this;
    }

    private NamespaceKey<T> onlyIn(NamespaceKind kind) {
        onlyKind = kind;
        return this;
    }

    private NamespaceKey<T> setBy(Setter lowest) {
        setter = lowest;
        return this;
    }

    private NamespaceKey<T> fixed() {
        isFixed = true;
        return this;
    }

    private NamespaceKey<T> watched() {
        isWatched = true;
        return this;
    }

    private NamespaceKey<T> notASetting() {
        isSetting = false;
        return this;
    }

    private NamespaceKey<T> ofTrust() {
        return onlyIn(EXTERNAL).watched().notASetting();
    }

    /** Returns all keys in the order of their declaration. */
    public static List<NamespaceKey<?>> all() {
        return Collections.unmodifiableList(DECLARED);
    }

    /** Returns the keys whose values {@link NamespaceSettings} holds, which are all but the kind and the trust. */
    public static List<NamespaceKey<?>> settings() {
        return DECLARED.stream().filter(key -> key.isSetting).toList();
    }

    /** Returns the {@link #settings} that a namespace of the given kind has. */
    public static List<NamespaceKey<?>> settingsOf(NamespaceKind kind) {
        return settings().stream().filter(key -> key.existsIn(kind)).toList();
    }

    /** Returns the keys that form the {@link ExternalTrust}. */
    public static List<NamespaceKey<?>> trustKeys() {
        return DECLARED.stream()
                .filter(key -> !key.isSetting && key.onlyKind == EXTERNAL)
                .toList();
    }

    /** Returns the gateway-wide settings for which a namespace can have its own value. */
    static List<Setting<?>> overriddenSettings() {
        return DECLARED.stream()
                .<Setting<?>>flatMap(key -> key.overridden().stream())
                .toList();
    }

    public String name() {
        return name;
    }

    public String description() {
        return description;
    }

    /** Returns the permitted values, or an empty list if they are not enumerated. */
    public List<String> choices() {
        return choices;
    }

    /** Returns the entries of the value if it is a map, or an empty list if it is a single value. */
    public List<Part> parts() {
        return parts;
    }

    public boolean existsIn(NamespaceKind kind) {
        return onlyKind == null || onlyKind == kind;
    }

    public boolean isSettableBy(Setter user) {
        return user.compareTo(setter) <= 0;
    }

    /** Returns whether the key can be set only when the namespace is created. */
    public boolean isFixed() {
        return isFixed;
    }

    /** Returns whether {@code rollcall namespace apply --watch} applies the key, because it decides who is admitted. */
    boolean isWatched() {
        return isWatched;
    }

    public boolean isQuota() {
        return overridden != null && overridden.isQuota();
    }

    /** Returns the key's own default as it is written in a document, or an empty string if it has none. */
    public String defaultText() {
        return Strings.nullToEmpty(defaultText);
    }

    Optional<Setting<T>> overridden() {
        return Optional.ofNullable(overridden);
    }

    /** Returns the default, or empty if there is none or a gateway-wide setting supplies it. */
    Optional<T> ownDefault() {
        return Optional.ofNullable(defaultText).map(text -> parse(StringNode.valueOf(text)));
    }

    int index() {
        return index;
    }

    /** @throws IllegalArgumentException if the value is invalid; the message describes the expected format */
    T parse(JsonNode value) {
        return parser.apply(value);
    }

    /** Returns a value in the notation of a document: a string, or a map of strings if the key has parts. */
    JsonNode format(T value) {
        return formatter.apply(value);
    }

    @Override
    public String toString() {
        return name;
    }
}
