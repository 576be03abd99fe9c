package io.rollcall.v1;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto.ReservedRange;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Guards the wire format that deployed nodes depend on. The golden file {@code wire.txt} lists every field, enum value
 * and method, so that the format cannot change by accident.
 */
class WireTest {
    private static final ServiceDescriptor SERVICE =
            GatewayProto.getDescriptor().findServiceByName("GatewayService");

    /**
     * The request fields that hold a node id but do not have the {@code subject} option, which marks the node that a
     * request acts on. A caller may set these fields to the id of any node in the namespace.
     */
    private static final List<String> NON_SUBJECT_NODE_IDS = List.of(
            "GetNodesRequest.requesting_node_id",
            "GetNodesRequest.excluded_node_id",
            "UpdateLeaderRequest.leader_id",
            "RemoveNodeRequest.explicit_node_id",
            "RequestEpochRequest.refusing_node_ids");

    @Test
    void wireFormat_matchesTheGoldenFile() throws IOException {
        assertThat(describe()).isEqualTo(golden());
    }

    @Test
    void everyReply_carriesRevisionEpochRegistryIdAndBranch() {
        for (MethodDescriptor method : SERVICE.getMethods()) {
            Descriptor reply = method.getOutputType();
            assertThat(reply.findFieldByNumber(16))
                    .as(reply.getName())
                    .satisfies(f -> assertThat(f.getName()).isEqualTo("revision"));
            assertThat(reply.findFieldByNumber(17))
                    .as(reply.getName())
                    .satisfies(f -> assertThat(f.getName()).isEqualTo("epoch"));
            assertThat(reply.findFieldByNumber(18))
                    .as(reply.getName())
                    .satisfies(f -> assertThat(f.getName()).isEqualTo("registry_id"));
            assertThat(reply.findFieldByName("branch")).as(reply.getName()).isNotNull();
        }
    }

    @Test
    void everyMethod_declaresAPermission() {
        for (MethodDescriptor method : SERVICE.getMethods()) {
            assertThat(method.getOptions().getExtension(GatewayProto.permission))
                    .as(method.getName())
                    .isNotEqualTo(Permission.PERMISSION_UNSPECIFIED);
        }
    }

    @Test
    void everyMethod_declaresATrafficClass() {
        for (MethodDescriptor method : SERVICE.getMethods()) {
            assertThat(method.getOptions().getExtension(GatewayProto.traffic))
                    .as(method.getName())
                    .isNotEqualTo(Traffic.TRAFFIC_UNSPECIFIED);
        }
    }

    @Test
    void noRequest_namesANamespace() {
        for (MethodDescriptor method : SERVICE.getMethods()) {
            assertThat(method.getInputType().getFields())
                    .extracting(FieldDescriptor::getName)
                    .noneMatch(name -> name.contains("namespace") || name.contains("tenant"));
        }
    }

    /**
     * Verifies that every node id field in a request either has the {@code subject} option or is listed in
     * {@link #NON_SUBJECT_NODE_IDS}. The {@code subject} option makes the gateway check the field against the caller's
     * certificate.
     */
    @Test
    void everyNodeIdInARequest_isItsSubject_orAListedException() {
        List<String> others = new ArrayList<>();
        for (MethodDescriptor method : SERVICE.getMethods()) {
            for (FieldDescriptor field : method.getInputType().getFields()) {
                if (field.getType() == FieldDescriptor.Type.INT32
                        && field.getName().matches("id|.*_id|.*_ids")
                        && !field.getOptions().getExtension(GatewayProto.subject)) {
                    others.add(method.getInputType().getName() + "." + field.getName());
                }
            }
        }
        assertThat(others).containsExactlyInAnyOrderElementsOf(NON_SUBJECT_NODE_IDS);
    }

    @Test
    void methodsRestrictedToTheNodeItself_haveExactlyOneSubjectField() {
        for (MethodDescriptor method : SERVICE.getMethods()) {
            Permission permission = method.getOptions().getExtension(GatewayProto.permission);
            boolean isSelfOnly = permission == Permission.PERMISSION_NODE_ITSELF
                    || permission == Permission.PERMISSION_NODE_ITSELF_OR_OPERATOR;
            assertThat(method.getInputType().getFields().stream()
                            .filter(field -> field.getOptions().getExtension(GatewayProto.subject)))
                    .as(method.getName())
                    .hasSize(isSelfOnly ? 1 : 0);
        }
    }

    /** Enum values share the scope that contains their enum, so a value without a prefix blocks its name for all. */
    @Test
    void everyEnumValue_startsWithTheNameOfItsEnum() {
        assertThat(enumValues()).isNotEmpty().allSatisfy(value -> {
            String words = value.getType().getName().replaceAll("(?<=.)(?=[A-Z])", "_");
            assertThat(value.getName()).startsWith(words.toUpperCase(Locale.ROOT) + "_");
        });
    }

    private static List<EnumValueDescriptor> enumValues() {
        List<EnumDescriptor> enums =
                new ArrayList<>(GatewayProto.getDescriptor().getEnumTypes());
        GatewayProto.getDescriptor().getMessageTypes().forEach(message -> enums.addAll(message.getEnumTypes()));
        return enums.stream().flatMap(type -> type.getValues().stream()).toList();
    }

    private static List<String> describe() {
        List<String> lines = new ArrayList<>();
        for (Descriptor message : GatewayProto.getDescriptor().getMessageTypes()) {
            for (FieldDescriptor field : message.getFields()) {
                lines.add(message.getName() + " " + field.getNumber() + " " + field.getName() + " " + type(field)
                        + (field.getOptions().getExtension(GatewayProto.subject) ? ", subject" : ""));
            }
            for (ReservedRange range : message.toProto().getReservedRangeList()) {
                lines.add(message.getName() + " reserved " + range.getStart() + ".." + (range.getEnd() - 1));
            }
        }
        for (EnumValueDescriptor value : enumValues()) {
            lines.add(value.getType().getName() + " " + value.getNumber() + " " + value.getName());
        }
        for (MethodDescriptor method : SERVICE.getMethods()) {
            lines.add(SERVICE.getFullName() + "/" + method.getName() + " "
                    + (method.isClientStreaming() ? "stream " : "")
                    + method.getInputType().getName() + " → "
                    + (method.isServerStreaming() ? "stream " : "")
                    + method.getOutputType().getName() + ", "
                    + method.getOptions().getExtension(GatewayProto.permission) + ", "
                    + method.getOptions().getExtension(GatewayProto.traffic));
        }
        return lines;
    }

    private static String type(FieldDescriptor field) {
        if (field.isMapField()) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            return "map<" + type(entry.get(0)) + ", " + type(entry.get(1)) + ">";
        }
        String name = switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
        if (field.isRepeated()) {
            return "repeated " + name;
        }
        if (field.getRealContainingOneof() != null) {
            return name + " in oneof " + field.getRealContainingOneof().getName();
        }
        return field.toProto().getProto3Optional() ? "optional " + name : name;
    }

    private static List<String> golden() throws IOException {
        try (InputStream in = WireTest.class.getResourceAsStream("/wire.txt")) {
            assertThat(in).as("wire.txt").isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
