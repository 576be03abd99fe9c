package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the code blocks of the Kubernetes guides. */
enum Guide {
    ENROLLMENT("docs/guides/kubernetes.md"),
    OWN_CA("docs/guides/kubernetes-own-ca.md");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```\\w+\n(.*?)^ *```");
    private static final Pattern FUNCTION = Pattern.compile("(?ms)^\\w+\\(\\) \\{\n.*?^}\n");

    private final String file;

    Guide(String file) {
        this.file = file;
    }

    /** Returns the blocks under a heading, without the indentation of a list that contains them. */
    List<String> blocks(String heading) throws IOException {
        String page = Files.readString(Checkout.path(file));
        String[] parts = page.split("\n## " + heading + "\n", 2);
        assertThat(parts).as(heading).hasSize(2);
        return BLOCK.matcher(parts[1].split("\n## ", 2)[0])
                .results()
                .map(block -> block.group(2).indent(-block.group(1).length()))
                .toList();
    }

    /** Returns the shell function that the installation defines, and that later sections call. */
    static String function() throws IOException {
        return FUNCTION.matcher(OWN_CA.blocks("Install").get(1))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }
}
