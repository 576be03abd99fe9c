package io.rollcall.systemtests.distribution.helm;

import io.rollcall.systemtests.harness.GuideText;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the code blocks of the Kubernetes guides. */
enum Guide {
    ENROLLMENT("kubernetes.md"),
    OWN_CA("identity.md");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```\\w+\n(.*?)^ *```");
    private static final Pattern FUNCTION = Pattern.compile("(?ms)^\\w+\\(\\) \\{\n.*?^}\n");

    private final String file;

    Guide(String file) {
        this.file = file;
    }

    /** Returns the blocks under a heading, without the indentation of a list that contains them. */
    List<String> blocks(String heading) {
        return BLOCK.matcher(GuideText.section(file, heading))
                .results()
                .map(block -> block.group(2).indent(-block.group(1).length()))
                .toList();
    }

    /** Returns the shell function that the installation defines, and that later sections call. */
    static String function() {
        return FUNCTION.matcher(OWN_CA.blocks("Install the chart").get(1))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }
}
