package io.rollcall.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class BomTest {
    private static final Pattern GROUP = Pattern.compile("<dependency>.*?<groupId>(.*?)<", Pattern.DOTALL);
    private static final Pattern PROJECT_VERSION = Pattern.compile("<version>([^<$]+)</version>");

    @Test
    void theBom_changesNoVersionOfAnApplicationsOtherLibraries() throws IOException {
        String bom = Files.readString(Path.of("../bom/pom.xml"));

        assertThat(GROUP.matcher(bom).results().map(group -> group.group(1))).containsOnly("io.rollcall");
        assertThat(bom).doesNotContain("<parent>");
    }

    @Test
    void theBom_hasTheProjectVersion() throws IOException {
        assertThat(projectVersion(Path.of("../bom/pom.xml"))).isEqualTo(projectVersion(Path.of("../../pom.xml")));
    }

    private static String projectVersion(Path pom) throws IOException {
        Matcher version = PROJECT_VERSION.matcher(Files.readString(pom));
        assertThat(version.find()).isTrue();
        return version.group(1);
    }
}
