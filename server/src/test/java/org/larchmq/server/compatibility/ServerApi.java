package org.larchmq.server.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.server.cli.LarchCommand;
import org.larchmq.server.config.SettingKeys;
import org.larchmq.server.json.Json;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lists the settings, commands, flags, routes, JSON fields and metrics, one per line. The last three come from the
 * generated references, which other tests compare with a running broker.
 */
final class ServerApi {
    private static final Pattern METRIC = Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\|([^|]*)\\|");

    private final SortedSet<String> lines = new TreeSet<>();
    private final Map<String, Object> openApi;

    private ServerApi(Path openApiFile) throws IOException {
        openApi = Json.object(new Load(LoadSettings.builder().build()).loadFromString(Files.readString(openApiFile)));
    }

    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0]), Path.of(arguments[1])).forEach(System.out::println);
    }

    static SortedSet<String> of(Path openApiFile, Path metricsPage) throws IOException {
        ServerApi api = new ServerApi(openApiFile);
        SettingKeys.all().forEach(key -> api.lines.add("setting " + key.name()));
        DestinationSettings.all().forEach(setting -> api.lines.add("destination-setting " + setting.name()));
        api.addCommand("larchmq", LarchCommand.commandLine().getCommandSpec());
        at(api.openApi, "paths")
                .forEach((path, methods) -> Json.object(methods)
                        .forEach((method, route) -> api.addRoute(method + ":" + path, Json.object(route))));
        api.addSchema("error response", at(api.openApi, "components", "schemas", "Problem"), 0);
        METRIC.matcher(Files.readString(metricsPage)).results().forEach(row -> {
            api.lines.add("metric " + row.group(1) + " " + row.group(2));
            for (String label : row.group(3).split(",")) {
                if (!label.isBlank()) api.lines.add("metric " + row.group(1) + " label " + label.strip());
            }
        });
        return api.lines;
    }

    private void addCommand(String name, CommandSpec command) {
        lines.add(name + " command");
        for (var option : command.options()) {
            if (option.inherited() || option.usageHelp() || option.versionHelp()) continue;
            for (String flag : option.names()) lines.add(name + " " + flag);
            if (option.required() && option.group() == null) lines.add(name + JavaApi.REQUIRES + option.longestName());
        }
        for (int i = 0; i < command.positionalParameters().size(); i++) lines.add(name + " argument " + (i + 1));
        command.subcommands().forEach((word, subcommand) -> addCommand(name + "/" + word, subcommand.getCommandSpec()));
    }

    private void addRoute(String name, Map<String, Object> route) {
        lines.add(name + " route");
        for (Map<String, Object> parameter : Json.objects(route.getOrDefault("parameters", List.of()))) {
            addSchema(name + " query." + parameter.get("name"), at(parameter, "schema"), 0);
            if (Boolean.TRUE.equals(parameter.get("required")))
                lines.add(name + JavaApi.REQUIRES + parameter.get("name"));
        }
        Map<String, Object> request = at(route, "requestBody", "content", "application/json", "schema");
        addSchema(name + " request", request, 0);
        for (Object field : (List<?>) request.getOrDefault("required", List.of()))
            lines.add(name + JavaApi.REQUIRES + field);
        Map<String, Object> response = at(route, "responses", "200", "content", "application/json", "schema");
        boolean isOutcome = String.valueOf(response.get("$ref")).endsWith("/Outcome"); // listed once for all changes
        if (isOutcome) lines.add(name + " response outcome");
        addSchema((isOutcome ? "outcome" : name) + " response", response, 0);
    }

    private void addSchema(String path, Map<String, Object> schema, int depth) {
        if (depth > 8) return; // a schema may be recursive
        if (schema.get("$ref") instanceof String reference)
            addSchema(path, at(openApi, reference.substring(2).split("/")), depth + 1);
        if (schema.containsKey("type") && !schema.containsKey("properties")) lines.add(path + " " + schema.get("type"));
        for (Object value : (List<?>) schema.getOrDefault("enum", List.of())) lines.add(path + " = " + value);
        if (schema.containsKey("items")) addSchema(path + "[]", at(schema, "items"), depth);
        at(schema, "properties").forEach((name, field) -> addSchema(path + "." + name, Json.object(field), depth));
    }

    private static Map<String, Object> at(Map<String, Object> tree, String... names) {
        Map<String, Object> node = tree;
        for (String name : names) node = Json.object(node.getOrDefault(name, Map.of()));
        return node;
    }
}
