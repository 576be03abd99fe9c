package io.rollcall.cli.supervisor;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.rollcall.issuer.Keys;
import io.rollcall.protocol.SupervisorStatus;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPublicKey;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the {@link ClusterCa}, including its private key, to a member that lacks it (S5). The exchange uses the nodes'
 * metadata at the gateway:
 *
 * <ol>
 *   <li>The requester publishes a public key, whose private key exists only in its memory.
 *   <li>Each member that has the CA publishes it as a JWE for that key (RFC 7518 §4.6), until the request disappears.
 * </ol>
 *
 * <p>The gateway authenticates the author of each message, but stores only ciphertext. A node ignores requests and
 * replies from nodes outside its {@code --members}.
 *
 * <p>The exchange trusts the gateway, which could request the CA itself, or make a new member use another CA or no TLS.
 * A new member believes only the ready members, but while none is ready, any node in {@code --members} can mislead it
 * in the same way.
 */
final class CaHandover {
    static final String REQUEST = SupervisorStatus.CA_REQUEST_KEY;
    static final String REPLY = SupervisorStatus.PREFIX + "ca-reply-";

    /**
     * A member answers one request for the CA at a time, and moves on to the next requesting node after this long. One
     * node therefore cannot block the other requests, or use up this member's write quota by publishing one new public
     * key after another.
     */
    static final Duration TURN = Duration.ofSeconds(3);

    /** The gateway's limit for one metadata value. A longer reply is split across several metadata keys. */
    private static final int PART_LENGTH = 1024;

    private static final JWEAlgorithm KEY_AGREEMENT = JWEAlgorithm.ECDH_ES;
    private static final EncryptionMethod CIPHER = EncryptionMethod.A256GCM;

    private final ClusterCa ca;
    private final Consumer<String> log;
    private final Map<String, String> reply = new HashMap<>();

    private @Nullable ECKey ownKey;
    private int servedNode = -1;
    private String servedRequest = "";
    private Duration turnEndsAt = Duration.ZERO;

    CaHandover(ClusterCa ca, Consumer<String> log) {
        this.ca = ca;
        this.log = log;
    }

    /**
     * Performs the next step of the exchange, and returns the metadata that this node must publish. A node that lacks
     * the CA requests it, and a node that has the CA answers another node's request.
     */
    Map<String, String> advance(Decision decision, Duration uptime) throws IOException {
        NavigableMap<Integer, Map<String, String>> nodes = new TreeMap<>();
        decision.peers()
                .orElse(Peers.NONE)
                .members(decision.state().cluster())
                .filter(Peers.Peer::isActive)
                .forEach(peer -> nodes.put(peer.id(), peer.node().metadata()));
        if (!decision.missingCa().isEmpty()) {
            return request(decision.missingCa(), nodes);
        }
        ownKey = null;
        String published = decision.status().ca();
        boolean hasClusterCa = !published.isEmpty() && published.equals(ca.fingerprint());
        boolean admitsEveryNode = decision.status().members().isEmpty();
        return hasClusterCa && !admitsEveryNode ? answer(nodes, uptime) : Map.of();
    }

    Map<String, String> request(String fingerprint, Map<Integer, Map<String, String>> nodes) throws IOException {
        if (ownKey == null) {
            KeyPair pair = Keys.generate();
            ownKey = new ECKey.Builder(Curve.P_256, (ECPublicKey) pair.getPublic())
                    .privateKey(pair.getPrivate())
                    .keyID(UUID.randomUUID().toString())
                    .build();
        }
        List<String> invalid = new ArrayList<>();
        for (Map.Entry<Integer, Map<String, String>> node : nodes.entrySet()) {
            try {
                Optional<byte[]> received = decrypt(node.getValue(), ownKey);
                if (received.isPresent()
                        && ClusterCa.fingerprintOf(received.get()).equals(fingerprint)) {
                    ClusterCa.requireUsable(received.get());
                    ca.store(received.get());
                    log.accept("received the cluster's CA " + fingerprint + " from node " + node.getKey());
                    return Map.of();
                }
            } catch (CertificateException e) {
                invalid.add("the one from node " + node.getKey() + " " + e.getMessage());
            } catch (ParseException | JOSEException | RuntimeException _) { // A node can publish any text.
                invalid.add("the one from node " + node.getKey() + " is malformed");
            }
        }
        if (!invalid.isEmpty()) {
            log.accept("ignoring an invalid copy of the cluster's CA: " + String.join("; ", invalid));
        }
        return Map.of(REQUEST, ownKey.toPublicJWK().toJSONString());
    }

    /**
     * Decrypts the CA that another node has published in its metadata. Returns empty if the metadata holds no reply
     * that was encrypted for {@code key}.
     */
    private static Optional<byte[]> decrypt(Map<String, String> metadata, ECKey key)
            throws ParseException, JOSEException {
        StringBuilder text = new StringBuilder();
        for (int part = 0; metadata.containsKey(REPLY + part); part++) {
            text.append(metadata.get(REPLY + part));
        }
        JWEObject message = text.isEmpty() ? null : JWEObject.parse(text.toString());
        if (message == null || !key.getKeyID().equals(message.getHeader().getKeyID())) {
            return Optional.empty();
        }
        // The sender chooses the algorithms. Some that the library accepts, such as XC20P, need an optional dependency
        // that is not shipped, and would throw a NoClassDefFoundError.
        JWEHeader header = message.getHeader();
        if (!KEY_AGREEMENT.equals(header.getAlgorithm())
                || !CIPHER.equals(header.getEncryptionMethod())
                || header.getCompressionAlgorithm() != null) {
            throw new JOSEException("unexpected algorithm");
        }
        message.decrypt(new ECDHDecrypter(key));
        return Optional.of(message.getPayload().toBytes());
    }

    Map<String, String> answer(Map<Integer, Map<String, String>> nodes, Duration uptime) {
        NavigableMap<Integer, String> requests = new TreeMap<>();
        nodes.forEach((id, metadata) -> requests.compute(id, (_, _) -> metadata.get(REQUEST)));
        if (!servedRequest.equals(requests.get(servedNode))) {
            reply.clear();
            servedRequest = "";
        }
        if (!requests.isEmpty() && uptime.compareTo(turnEndsAt) >= 0) {
            var next = Objects.requireNonNullElse(requests.higherEntry(servedNode), requests.firstEntry());
            turnEndsAt = uptime.plus(TURN);
            servedNode = next.getKey();
            if (!servedRequest.equals(next.getValue())) {
                servedRequest = next.getValue();
                encryptReply();
            }
        }
        return Map.copyOf(reply);
    }

    private void encryptReply() {
        reply.clear();
        try {
            ECKey key = ECKey.parse(servedRequest);
            JWEHeader header = new JWEHeader.Builder(KEY_AGREEMENT, CIPHER)
                    .keyID(key.getKeyID())
                    .build();
            JWEObject message = new JWEObject(header, new Payload(ca.content()));
            message.encrypt(new ECDHEncrypter(key));
            String text = message.serialize();
            for (int start = 0; start < text.length(); start += PART_LENGTH) {
                reply.put(REPLY + reply.size(), text.substring(start, Math.min(start + PART_LENGTH, text.length())));
            }
            log.accept("passing the cluster's CA to node " + servedNode);
        } catch (ParseException | JOSEException | RuntimeException _) { // A node can publish any text.
            log.accept("ignoring an invalid request for the cluster's CA from node " + servedNode);
        }
    }
}
