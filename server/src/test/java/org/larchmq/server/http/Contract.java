package org.larchmq.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.json.Json;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Calls a broker as the OpenAPI document says, and validates each answer against it with an independent library. */
final class Contract {
    private final Map<String, Object> document =
            Json.object(new Load(LoadSettings.builder().build()).loadFromString(OpenApi.YAML));
    private final Map<Object, Schema> schemas = new HashMap<>();
    private final SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final AdministeredBroker broker;

    Contract(AdministeredBroker broker) {
        this.broker = broker;
    }

    private static Map<String, Object> at(Map<String, Object> tree, String... names) {
        Map<String, Object> part = tree;
        for (String name : names) part = Json.object(part.getOrDefault(name, Map.of()));
        return part;
    }

    Set<String> paths() {
        return at(document, "paths").keySet();
    }

    private String method(String path) {
        return at(document, "paths", path).keySet().iterator().next();
    }

    /** The schemas of a route's parameters, by name. */
    Map<String, Object> parameters(String path) {
        Map<String, Object> route = at(document, "paths", path, method(path));
        Map<String, Object> all =
                new LinkedHashMap<>(at(route, "requestBody", "content", "application/json", "schema", "properties"));
        Json.objects(route.getOrDefault("parameters", List.of()))
                .forEach(each -> all.put((String) each.get("name"), each.get("schema")));
        return all;
    }

    HttpResponse<String> call(String path, Map<String, Object> arguments) {
        return call(path, arguments, UnaryOperator.identity());
    }

    /** @param garble changes the body before it is sent */
    HttpResponse<String> call(String path, Map<String, Object> arguments, UnaryOperator<String> garble) {
        StringJoiner query = new StringJoiner("&", "?", "");
        arguments.forEach((name, value) -> query.add(name + "=" + URLEncoder.encode(String.valueOf(value), UTF_8)));
        HttpResponse<String> response = method(path).equals("get")
                ? broker.http("GET", path + query, "Bearer " + broker.owner, "")
                : broker.http("POST", path, "Bearer " + broker.owner, garble.apply(Json.text(arguments)));
        Map<String, Object> promised = Json.object(at(document, "paths", path, method(path), "responses")
                .getOrDefault("" + response.statusCode(), at(document, "components", "responses", "Problem")));
        String type =
                response.headers().firstValue("Content-Type").orElseThrow().split(";")[0];
        assertThat(at(promised, "content")).as(path).containsKey(type);
        if (type.equals("application/json")) {
            assertThat(schemas.computeIfAbsent(at(promised, "content", type, "schema"), this::compile)
                            .validate(response.body(), InputFormat.JSON))
                    .as("%s: %s", path, response.body())
                    .isEmpty();
        }
        return response;
    }

    private Schema compile(Object schema) {
        String whole = Json.text(Json.of("allOf", List.of(schema), "$defs", at(document, "components", "schemas")));
        return registry.getSchema(whole.replace("#/components/schemas/", "#/$defs/"), InputFormat.JSON);
    }
}
