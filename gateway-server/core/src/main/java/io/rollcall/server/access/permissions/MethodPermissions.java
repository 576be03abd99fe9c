package io.rollcall.server.access.permissions;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.RequiredCredentials;
import io.rollcall.v1.GatewayProto;
import io.rollcall.v1.Permission;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps each method to its required permission and to the request field that identifies the target node. The gateway's
 * own methods declare the permission and the field as options in the .proto file. Methods of other services are listed
 * in a fixed table in this class. For example:
 *
 * <pre>
 * method                                 permission          field     source
 * rollcall.v1.GatewayService/Heartbeat   NODE_ITSELF         node_id   proto options
 * GatewayService/Heartbeat (legacy name) NODE_ITSELF         node_id   proto options
 * grpc.health.v1.Health/Check            CERTIFICATE_HOLDER            fixed table
 * </pre>
 *
 * It is a bug for the gateway to serve a method that has no declared permission. The constructor and
 * {@link #requireAll} detect such methods. Calls to unknown methods are refused. This class is immutable and
 * thread-safe.
 *
 * <p>By convention, only services, interceptors and message converters use generated protobuf descriptors. This class
 * is an exception, because it must read the permission option from the descriptors.
 */
public final class MethodPermissions {
    /** The service name that legacy clients use. This name has no proto package prefix. */
    public static final String BARE_SERVICE = "GatewayService";

    /** The methods served under {@link #BARE_SERVICE}. This set is fixed; new methods are never added to it. */
    public static final Set<String> BARE_METHODS = Set.of(
            "RegisterNode",
            "GetNodes",
            "GetLeader",
            "UpdateLeader",
            "Heartbeat",
            "HealthCheck",
            "RemoveNode",
            "GetStats");

    private static final Map<String, Permission> STANDARD_METHODS = Map.of(
            "grpc.health.v1.Health/Check",
            Permission.PERMISSION_CERTIFICATE_HOLDER,
            "grpc.health.v1.Health/Watch",
            Permission.PERMISSION_CERTIFICATE_HOLDER,
            "grpc.health.v1.Health/List",
            Permission.PERMISSION_CERTIFICATE_HOLDER,
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            Permission.PERMISSION_ANY_IDENTITY,
            "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
            Permission.PERMISSION_ANY_IDENTITY);

    /**
     * The full name of the streaming method that xDS clients call. Its authentication rule differs from that of other
     * methods: some xDS clients cannot send a token, so a namespace can allow calls to this method with only a
     * certificate.
     */
    private static final String XDS_METHOD =
            "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources";

    private final Map<String, Rule> byFullName = new HashMap<>();

    /**
     * The requirements that a method places on its callers.
     *
     * @param subject the request field that identifies the target node, or null if the method has no target node
     */
    record Rule(Permission permission, @Nullable Subject subject, RequiredCredentials credentials) {
        Rule(Permission permission, @Nullable Subject subject) {
            this(
                    permission,
                    subject,
                    permission == Permission.PERMISSION_CERTIFICATE_HOLDER
                            ? RequiredCredentials.CERTIFICATE
                            : RequiredCredentials.CERTIFICATE_AND_TOKEN);
        }
    }

    /**
     * The request field that holds the id of the node that the request acts on.
     *
     * @param name the field name, cached because protobuf decodes the name on every access
     */
    record Subject(FieldDescriptor field, String name) {
        Subject(FieldDescriptor field) {
            this(field, field.getName());
        }
    }

    /**
     * Reads each method's permission from the options in the .proto file.
     *
     * @throws IllegalStateException if a gateway method declares no permission, or if its request uses the
     *     {@code (subject)} option incorrectly. That option marks the field that names the target node. A method that
     *     lets a node act only on itself needs exactly one such field, of type int32. Other methods must have none.
     */
    public MethodPermissions() {
        this(GatewayProto.getDescriptor().findServiceByName(BARE_SERVICE));
    }

    MethodPermissions(ServiceDescriptor service) {
        STANDARD_METHODS.forEach((name, permission) -> byFullName.put(name, new Rule(permission, null)));
        byFullName.put(XDS_METHOD, new Rule(Permission.PERMISSION_ANY_IDENTITY, null, RequiredCredentials.DISCOVERY));
        for (MethodDescriptor method : service.getMethods()) {
            Permission permission = method.getOptions().getExtension(GatewayProto.permission);
            if (permission == Permission.PERMISSION_UNSPECIFIED) {
                throw undeclared(method.getFullName());
            }
            Rule rule = new Rule(permission, subject(method, permission));
            byFullName.put(service.getFullName() + "/" + method.getName(), rule);
            if (BARE_METHODS.contains(method.getName())) {
                byFullName.put(BARE_SERVICE + "/" + method.getName(), rule);
            }
        }
    }

    /**
     * Returns the request field that holds the ID of the node that the method acts on. Only methods with the permission
     * {@code NODE_ITSELF} or {@code NODE_ITSELF_OR_OPERATOR} have such a field, because the gateway must check that a
     * node calls them only for itself. Returns null for other methods.
     */
    private static @Nullable Subject subject(MethodDescriptor method, Permission permission) {
        List<FieldDescriptor> subjects = method.getInputType().getFields().stream()
                .filter(field -> field.getOptions().getExtension(GatewayProto.subject))
                .toList();
        boolean isSelfOnly = permission == Permission.PERMISSION_NODE_ITSELF
                || permission == Permission.PERMISSION_NODE_ITSELF_OR_OPERATOR;
        if (!isSelfOnly && subjects.isEmpty()) {
            return null;
        }
        if (!isSelfOnly || subjects.size() != 1 || !isNodeId(subjects.getFirst())) {
            throw new IllegalStateException(method.getFullName() + " has permission " + permission
                    + ", but its request "
                    + method.getInputType().getName() + " has " + subjects.size() + " field(s) with the subject option"
                    + (isSelfOnly ? " (expected: one int32 field)" : " (expected: none)"));
        }
        return new Subject(subjects.getFirst());
    }

    private static boolean isNodeId(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.INT32 && !field.isRepeated();
    }

    /**
     * Checks that every method of the given services has a permission. Call this at startup.
     *
     * @throws IllegalStateException if a method has no permission
     */
    public void requireAll(Collection<ServerServiceDefinition> services) {
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                String name = method.getMethodDescriptor().getFullMethodName();
                if (!byFullName.containsKey(name)) {
                    throw undeclared(name);
                }
            }
        }
    }

    /**
     * Returns the credentials that a call to the method must present.
     *
     * @throws io.rollcall.server.base.error.RefusedException METHOD_UNKNOWN if there is no such method
     */
    public RequiredCredentials credentials(io.grpc.MethodDescriptor<?, ?> method) {
        return rule(method).credentials();
    }

    Permission of(io.grpc.MethodDescriptor<?, ?> method) {
        return rule(method).permission();
    }

    Rule rule(io.grpc.MethodDescriptor<?, ?> method) {
        Rule rule = byFullName.get(method.getFullMethodName());
        if (rule == null) {
            throw Refusal.METHOD_UNKNOWN.because("this gateway has no such method");
        }
        return rule;
    }

    private static IllegalStateException undeclared(String method) {
        return new IllegalStateException(
                method + " declares no permission; add the 'permission' option to the method in the .proto file");
    }
}
