package io.rollcall.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.cli.output.Json;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeFormatTest {
    @Test
    void aNodesMetadata_cannotAddLinesOrColumnsToATemplate() {
        Node node = Json.bind(Map.of("node_id", 1, "host", "a", "metadata", Map.of("zone", "a\n2\tb")), Node.class);

        assertThat(new NodeFormat("{node_id}\t{metadata.zone}").line(node)).contains("1\ta?2?b");
    }
}
