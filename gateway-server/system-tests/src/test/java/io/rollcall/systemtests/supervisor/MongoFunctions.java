package io.rollcall.systemtests.supervisor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import com.mongodb.ServerAddress;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.connection.ClusterConnectionMode;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bson.Document;

/**
 * Implements the frequent functions of {@link StockServer} with MongoDB's Java driver, because each start of mongosh
 * costs a second of CPU time. Every call connects again, since a machine's address and certificates can change.
 */
record MongoFunctions(Machine machine) {
    /** Returns the function's output, or nothing if only the script defines the function. */
    Optional<List<String>> call(String... function) {
        return Optional.ofNullable(
                switch (function[0]) {
                    case "write" -> atPrimary(client -> write(client, function[1]));
                    case "keys" -> atMember(MongoFunctions::keys);
                    case "identity" -> atMember(MongoFunctions::identity);
                    case "version" -> atMember(MongoFunctions::version);
                    case "members" -> atPrimary(MongoFunctions::members);
                    default -> null;
                });
    }

    /** Returns the acknowledged keys. A failed write is only logged, because the callers inject faults. */
    List<String> keepWriting(String prefix, BooleanSupplier isDone) throws InterruptedException {
        List<String> acknowledged = new ArrayList<>();
        try (MongoClient client = connect(ClusterConnectionMode.MULTIPLE)) {
            for (int number = 1; !isDone.getAsBoolean(); number++) {
                try {
                    acknowledged.addAll(write(client, prefix + "-" + number));
                } catch (MongoException e) {
                    System.out.println("A write through node " + machine.id + " failed: " + e);
                }
                Thread.sleep(200);
            }
        } catch (IOException e) {
            System.out.println("The writer skips node " + machine.id + ", which has lost its certificates: " + e);
        }
        return acknowledged;
    }

    private static List<String> write(MongoClient client, String key) {
        written(client).insertOne(new Document("_id", key));
        return List.of(key);
    }

    private static List<String> keys(MongoClient client) {
        return written(client).find().map(it -> it.getString("_id")).into(new ArrayList<>());
    }

    /** Fails until all members vote, because only then does the set survive the loss of any one of them. */
    private static List<String> identity(MongoClient client) {
        Document set = configuration(client);
        List<Document> members = set.getList("members", Document.class);
        assertThat(members).hasSizeLessThanOrEqualTo(3).noneMatch(it -> it.getBoolean("newlyAdded", false));
        String id =
                set.get("settings", Document.class).getObjectId("replicaSetId").toHexString();
        return List.of(
                id + " " + members.stream().map(it -> it.getString("host")).toList());
    }

    private static List<String> version(MongoClient client) {
        Document build = client.getDatabase("admin").runCommand(new Document("buildInfo", 1));
        return List.of(build.getString("version"));
    }

    private static List<String> members(MongoClient client) {
        return configuration(client).getList("members", Document.class).stream()
                .map(it -> it.get("_id") + " " + it.get("tags", Document.class).get("rollcall"))
                .toList();
    }

    private static Document configuration(MongoClient client) {
        Document set = client.getDatabase("local")
                .getCollection("system.replset")
                .find()
                .first();
        assertThat(set).as("the replica set's configuration").isNotNull();
        return set;
    }

    private static MongoCollection<Document> written(MongoClient client) {
        return client.getDatabase("test").getCollection("written");
    }

    private List<String> atPrimary(Function<MongoClient, List<String>> function) {
        return run(ClusterConnectionMode.MULTIPLE, function);
    }

    /** A direct connection reads this member's own data, even if it is a secondary. */
    private List<String> atMember(Function<MongoClient, List<String>> function) {
        return run(ClusterConnectionMode.SINGLE, function);
    }

    /** Reports a failure in the same way as a script's, so that {@link ServerCluster#eventually} retries the call. */
    private List<String> run(ClusterConnectionMode mode, Function<MongoClient, List<String>> function) {
        try (MongoClient client = connect(mode)) {
            return function.apply(client);
        } catch (MongoException | IOException e) {
            throw new AssertionError("a call to node " + machine.id + " failed: " + e, e);
        }
    }

    private MongoClient connect(ClusterConnectionMode mode) throws IOException {
        ServerAddress address = new ServerAddress(machine.address(), machine.port());
        MongoClientSettings.Builder settings = MongoClientSettings.builder()
                .applyToClusterSettings(it -> it.hosts(List.of(address))
                        .mode(mode)
                        .requiredReplicaSetName(mode == ClusterConnectionMode.MULTIPLE ? "rs0" : null)
                        .serverSelectionTimeout(5, SECONDS))
                .applyToSocketSettings(it -> it.readTimeout(20, SECONDS))
                .writeConcern(WriteConcern.MAJORITY.withWTimeout(10, SECONDS));
        Path tls = machine.volume.resolve("rollcall-tls");
        if (Files.isDirectory(tls)) {
            SSLContext context = memberContext(tls);
            settings.applyToSslSettings(it -> it.enabled(true).context(context))
                    .credential(MongoCredential.createMongoX509Credential());
        }
        return MongoClients.create(settings.build());
    }

    private static SSLContext memberContext(Path tls) throws IOException {
        try {
            byte[] member = Files.readAllBytes(tls.resolve("member.pem"));
            KeyStore store = KeyStore.getInstance("JKS"); // PKCS #12 would derive a key from the password each time.
            store.load(null, null);
            for (Certificate ca : Pem.certificates(Files.readAllBytes(tls.resolve("ca.pem")))) {
                store.setCertificateEntry("ca-" + store.size(), ca);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store); // This precedes the key entry, whose certificate would also be trusted.
            Certificate[] chain = Pem.certificates(member).toArray(Certificate[]::new);
            store.setKeyEntry("member", Pem.privateKey(member), new char[0], chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | PemException e) {
            throw new IOException("cannot use the certificates in " + tls, e);
        }
    }
}
