package io.rollcall.systemtests.supervisor;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.distribution.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server that has a recipe. Its script in {@code resources/servers} receives {@code ID}, {@code HOST}, {@code OTHERS}
 * and {@code VOLUME}, and defines these functions:
 *
 * <pre>
 *   write KEY    succeeds if the cluster acknowledges the write
 *   keep_writing PREFIX
 *                prints "acknowledged KEY" after each of a series of writes
 *   keys         prints the keys that this member holds
 *   identity     prints the same text on all members of one cluster
 *   version      prints the version of the running server
 *   backup PATH  writes a backup of the running server
 *   replicate PEM
 *                succeeds if a client with that certificate and key, or with none, is accepted as a member
 *   members      prints one line for each configured member (not for Galera)
 *   retire HOST  removes the member at that address (not for Galera)
 *   convention   runs the server without Rollcall: node 1 bootstraps if its disk is empty and no peer answers
 * </pre>
 *
 * <p>For MongoDB, {@link MongoFunctions} implements the frequent ones.
 */
enum StockServer {
    ETCD(2379),
    GALERA(3306),
    MONGODB(27017);

    final int port;

    StockServer(int port) {
        this.port = port;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The property {@code rollcall.supervisor} selects another build's supervisor and recipes, for a comparison. */
    static Path installation() {
        String other = System.getProperty("rollcall.supervisor");
        return other == null ? Distribution.tree() : Path.of(other);
    }

    Path recipe() {
        return installation().resolve("share/recipes/" + label());
    }

    /** Returns the command of the shipped systemd unit, whose variables a shell expands in the same way. */
    String unitCommand() throws IOException {
        String unit = Files.readString(recipe().resolveSibling("rollcall-" + label() + ".service"));
        return unit.replace("\\\n", "")
                .replaceFirst("(?s).*\nExecStart=/opt/rollcall/current([^\n]*).*", "$1")
                .replaceFirst("^", Matcher.quoteReplacement("'" + installation() + "'"));
    }

    List<String> function(String... call) {
        Path script = Checkout.path("gateway-server/system-tests/src/test/resources/servers/" + label() + ".sh");
        return Stream.concat(
                        Stream.of("bash", "-euo", "pipefail", "-c", "source \"$0\"; \"$@\"", script.toString()),
                        Stream.of(call))
                .toList();
    }

    /** Returns a search path with the server's programs. Skips the test if they are missing. */
    String searchPath() {
        Stream<Tool> tools = switch (this) {
            case ETCD -> Stream.of(Tool.ETCD, Tool.ETCDCTL);
            case GALERA -> Stream.of(Tool.MARIADB, Tool.GALERA_TRANSFER, Tool.STUNNEL);
            case MONGODB -> Stream.of(Tool.MONGOD, Tool.MONGOSH);
        };
        return System.getenv("PATH")
                + tools.map(tool -> ":" + Path.of(tool.path()).getParent()).collect(Collectors.joining());
    }
}
