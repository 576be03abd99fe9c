package io.rollcall.server.audit;

import java.util.Map;

/** Describes one change of a line, as {@link ChangeFields} has it, in a sentence. */
final class ChangeWords {
    private final String method;
    private final Map<?, ?> fields;

    private ChangeWords(String method, Map<?, ?> fields) {
        this.method = method;
        this.fields = fields;
    }

    static String of(String method, Map<?, ?> fields) {
        ChangeWords words = new ChangeWords(method, fields);
        if (fields.containsKey("node")) {
            return words.node();
        }
        return fields.containsKey("term") ? words.leader() : words.bootstrap();
    }

    private String node() {
        String node = "node " + fields.get("node");
        return switch (String.valueOf(fields.get("status"))) {
            case "active" -> node + (method.equals("RegisterNode") ? " registered" : " is active again");
            case "suspected" -> node + " is suspected: it fell silent";
            case "failed" -> node + " failed: its lease expired";
            case "gone" -> node + (method.equals("RemoveNode") ? " was removed" : " is no longer listed");
            default -> node + " is " + fields.get("status");
        };
    }

    private String leader() {
        Object term = fields.get("term");
        if (fields.containsKey("conflict_with")) {
            return "node " + fields.get("conflict_with") + " claims to lead term " + term + ", too";
        }
        if (!fields.containsKey("leader")) {
            return "there is no leader; the last term is " + term;
        }
        return "node " + fields.get("leader") + " leads" + ("0".equals(String.valueOf(term)) ? "" : ", term " + term);
    }

    private String bootstrap() {
        String epoch = "epoch " + fields.get("epoch");
        if (!fields.containsKey("founder")) {
            return "the next node founds the cluster, " + epoch;
        }
        return Boolean.TRUE.equals(fields.get("confirmed"))
                ? "the cluster is founded, " + epoch
                : "node " + fields.get("founder") + " was told to found the cluster, " + epoch;
    }
}
