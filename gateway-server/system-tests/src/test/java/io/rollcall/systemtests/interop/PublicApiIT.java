package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pins the public API of the Java client and the adapters, and compares its names with the list that test_public_api.py
 * pins for Python. After an intended change, run this test with {@code -Drollcall.updateDocs}, and update CHANGELOG.md.
 */
@Tag("lint")
class PublicApiIT {
    private static final Path JAVA = Checkout.path("gateway-client/java/public-api.txt");
    private static final Path PYTHON = Checkout.path("gateway-client/python/tests/public-api.txt");
    private static final String CLIENT = "io.rollcall.client";
    private static final List<String> PACKAGES = List.of(
            CLIENT,
            CLIENT + ".legacy",
            CLIENT + ".testing",
            CLIENT + ".xds",
            "io.rollcall.hazelcast",
            "io.rollcall.jgroups",
            "io.rollcall.pekko",
            "io.rollcall.ratis");
    private static final Set<String> UNIVERSAL = Set.of("equals", "hashCode", "toString", "values", "valueOf");

    /** The names that only one language has, and why. */
    private static final String DIFFERENCES = """
        # Python uses keyword arguments, functions and context managers instead.
        GatewayClientBuilder GatewayClient.builder NodeDescription NodeCredentials.of EpochFile.in Starter enroll
        GatewayClient.exitWithFailure
        # Only Java has key stores.
        KeyStoreCredentials
        # Only Java's legacy classes and the command line wait for the result of a report.
        LeaderReport
        # These are a short expression in the other language.
        ClusterView.find NodeList.find NodeList.nodes GatewayException.hasReason SessionListener.onEnd
        NodeStatus.value
        # Each language has its own TLS and gRPC types.
        PeerTls.keyManager PeerTls.trustManager PeerTls.sslContext PeerTls.onlyNode GatewayClient.channel
        PeerTls.client_context PeerTls.server_context PeerTls.grpc_channel PeerTls.grpc_server
        """;

    private static final List<Class<?>> TYPES = new ClassFileImporter()
            .importPackages(PACKAGES).stream()
                    .filter(type -> PACKAGES.contains(type.getPackageName()))
                    .<Class<?>>map(JavaClass::reflect)
                    .filter(PublicApiIT::isExported)
                    .sorted(Comparator.comparing(Class::getName))
                    .toList();

    @Test
    void theJavaApi_isUnchanged() throws IOException {
        List<String> actual = TYPES.stream().flatMap(PublicApiIT::describe).toList();
        if (System.getProperty("rollcall.updateDocs") != null) {
            Files.write(JAVA, actual);
        }

        assertThat(TYPES).extracting(Class::getPackageName).containsAll(PACKAGES);
        assertThat(actual).noneMatch(line -> line.contains(".internal.") || line.contains("io.rollcall.v1"));
        assertThat(actual).containsExactlyElementsOf(Files.readAllLines(JAVA));
    }

    @Test
    void bothClients_haveTheSameNames() throws IOException {
        Set<String> java = javaNames();
        Set<String> python = pythonNames();
        Predicate<String> isShared = name -> java.contains(name) && python.contains(name);

        Stream<String> differences = Stream.concat(java.stream(), python.stream())
                .filter(isShared.negate())
                .filter(name -> !name.contains(".") || isShared.test(name.substring(0, name.indexOf('.'))));

        assertThat(differences)
                .containsExactlyInAnyOrderElementsOf(DIFFERENCES
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .flatMap(line -> Stream.of(line.split(" ")))
                        .map(PublicApiIT::withoutStyle)
                        .toList());
    }

    private static Set<String> javaNames() {
        Set<String> names = new TreeSet<>();
        for (Class<?> type : TYPES) {
            if (type.getPackageName().equals(CLIENT)) {
                names.add(withoutStyle(type.getSimpleName()));
                exported(type.getDeclaredFields(), type.getDeclaredMethods())
                        .forEach(member -> names.add(withoutStyle(type.getSimpleName() + "." + member.getName())));
            }
        }
        return names;
    }

    /** The list begins with the module {@code rollcall}. It indents a class by four spaces, and a member by eight. */
    private static Set<String> pythonNames() throws IOException {
        Set<String> names = new TreeSet<>();
        String type = "";
        for (String line : Files.readAllLines(PYTHON).stream()
                .skip(1)
                .takeWhile(it -> it.startsWith(" "))
                .toList()) {
            String name = line.strip().replaceFirst("\\W.*", "");
            if (!line.startsWith(" ".repeat(8))) {
                type = name;
                names.add(withoutStyle(type));
            } else if (!name.startsWith("__")) {
                names.add(withoutStyle(type + "." + name));
            }
        }
        return names;
    }

    private static String withoutStyle(String name) {
        return name.replace("Exception", "Error")
                .replace(".wait_for", ".await")
                .replace(".is", ".")
                .replace("_", "")
                .toLowerCase(Locale.ROOT);
    }

    private static Stream<String> describe(Class<?> type) {
        List<String> supertypes = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .map(Type::getTypeName)
                .toList();
        Stream<String> members = exported(
                        type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
                .map(member -> member instanceof Field field
                        ? field.toGenericString()
                        : ((Executable) member).toGenericString())
                .map(line -> "    " + line.replace(type.getName() + ".", "").replace("synchronized ", ""))
                .sorted();
        String header = type.toGenericString().replace("sealed ", "") + " " + supertypes;
        return Stream.concat(Stream.of(header), members)
                .map(line -> line.replaceAll("(java\\.[a-z.]+|io\\.rollcall\\.client\\.)(?=[A-Z])", ""));
    }

    private static Stream<Member> exported(Member[]... members) {
        return Stream.of(members)
                .flatMap(Stream::of)
                .filter(member -> isExported(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> !UNIVERSAL.contains(member.getName()));
    }

    private static boolean isExported(Class<?> type) {
        return type == null || (isExported(type.getModifiers()) && isExported(type.getEnclosingClass()));
    }

    private static boolean isExported(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
