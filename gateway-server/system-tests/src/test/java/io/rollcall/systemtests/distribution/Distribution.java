package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Locates the files that the distribution module and {@code scripts/package} build. A missing file fails the test. */
public final class Distribution {
    /** The project's version, such as {@code 0.1.0-SNAPSHOT}. */
    public static final String VERSION = readVersion();

    /** The directory of the distribution module, which holds the sources of the packages and the chart. */
    public static final Path MODULE = Checkout.path("gateway-server/distribution");

    private Distribution() {}

    /** Returns the staged files of an installation. Tests must not modify them. */
    public static Path tree() {
        return built(MODULE.resolve("target/rollcall-" + VERSION), "scripts/test --part e2e");
    }

    /** Returns the main archive, which unpacks into the directory {@code rollcall-VERSION}. */
    public static Path archive() {
        return built(MODULE.resolve("target/rollcall-" + VERSION + ".tar.gz"), "scripts/test --part e2e");
    }

    /**
     * Returns a file that only {@code scripts/package} builds. A test that calls this method must be tagged "long".
     *
     * @param name the name in {@code target/dist}, in which {@code VERSION} stands for the project's version
     */
    public static Path released(String name) {
        return built(Checkout.path("target/dist").resolve(name.replace("VERSION", VERSION)), "scripts/package");
    }

    private static Path built(Path file, String script) {
        assertThat(file).as("a file that %s builds", script).exists();
        return file;
    }

    private static String readVersion() {
        try {
            Matcher version =
                    Pattern.compile("<version>(.*)</version>").matcher(Files.readString(Checkout.path("pom.xml")));
            assertThat(version.find()).isTrue();
            return version.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns a script for a throwaway root file system, which makes the tests' JDK the installed Java. The Debian package
     * depends on a package of Java, and the JDK need not have come from one.
     */
    public static String installJava() {
        return """
                stand_in=$(mktemp -d)
                mkdir -m 755 $stand_in/DEBIAN
                printf '%%s\n' 'Package: test-java' 'Version: 25' 'Architecture: all' 'Maintainer: none' \
                  'Description: the JDK of the tests' 'Provides: java25-runtime-headless' >$stand_in/DEBIAN/control
                dpkg-deb --build $stand_in $stand_in.deb >/dev/null
                dpkg -i $stand_in.deb >/dev/null
                ln -sf '%s/bin/java' /usr/bin/java
                """.formatted(System.getProperty("java.home"));
    }
}
