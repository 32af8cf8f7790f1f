package org.larchmq.server.transfer;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.LineFields;
import org.larchmq.server.monitor.Address;

/** A line of a file that defines something instead of carrying a message; docs/operate/export-import.md specifies it. */
@NullMarked
sealed interface Definition {
    String FIELD = "define";

    Map<String, Object> toLine();

    /** @throws IllegalArgumentException naming the field that is wrong */
    static Definition parse(Map<String, Object> line) {
        return switch (String.valueOf(line.get(FIELD))) {
            case "destination" ->
                new Destination(new LineFields(line, List.of(FIELD, "destination")).address("destination"));
            case "setting" -> Setting.parse(line);
            case "subscription" -> Subscription.parse(line);
            default -> throw new IllegalArgumentException("'define' must be destination, setting or subscription");
        };
    }

    record Destination(Address address) implements Definition {
        @Override
        public Map<String, Object> toLine() {
            return Json.of(FIELD, "destination", "destination", address.toString());
        }
    }

    /** @param isFallback whether it applies only if the setting has no value for the destination */
    record Setting(Address pattern, String name, String value, boolean isFallback) implements Definition {
        private static Setting parse(Map<String, Object> line) {
            var fields = new LineFields(line, List.of(FIELD, "destination", "setting", "value", "fallback"));
            Object value = line.get("value");
            return new Setting(
                    fields.address("destination"),
                    fields.requiredText("setting"),
                    value instanceof Long || value instanceof Boolean ? value.toString() : fields.requiredText("value"),
                    fields.flag("fallback").orElse(false));
        }

        @Override
        public Map<String, Object> toLine() {
            var line = Json.of(FIELD, "setting", "destination", pattern.toString(), "setting", name, "value", value);
            if (isFallback) line.put("fallback", true);
            return line;
        }
    }

    /** Its components are the parameters of {@code subscription create}. */
    record Subscription(
            Address topic, String name, String clientId, String kind, String selector, boolean noLocal, boolean literal)
            implements Definition {
        private static Subscription parse(Map<String, Object> line) {
            var fields = new LineFields(
                    line,
                    List.of(
                            FIELD,
                            "destination",
                            "subscription",
                            "clientId",
                            "kind",
                            "selector",
                            "noLocal",
                            "literal"));
            String clientId = fields.text("clientId").orElse("");
            return new Subscription(
                    fields.address("destination"),
                    fields.requiredText("subscription"),
                    clientId,
                    fields.text("kind").orElse(clientId.isEmpty() ? "shared" : "unshared"),
                    fields.text("selector").orElse(""),
                    fields.flag("noLocal").orElse(false),
                    fields.flag("literal").orElse(false));
        }

        @Override
        public Map<String, Object> toLine() {
            var line = Json.of(FIELD, "subscription", "destination", topic.toString(), "subscription", name);
            line.putAll(Json.of("clientId", clientId, "kind", kind));
            if (!selector.isEmpty()) line.put("selector", selector);
            if (noLocal) line.put("noLocal", true);
            if (literal) line.put("literal", true);
            return line;
        }
    }
}
