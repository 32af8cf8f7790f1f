package org.larchmq.bench.rig;

import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.larchmq.bench.support.Json;

/** The HTTP API of a rig's broker, as the owner of its data directory. */
final class AdminApi {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path data;

    AdminApi(Path data) {
        this.data = data;
    }

    /** @param path below /api/v1, unless it begins with a slash */
    String get(String path) throws IOException, InterruptedException {
        return send(path, HttpRequest.newBuilder());
    }

    String post(String path, Map<String, ?> arguments) throws IOException, InterruptedException {
        return send(path, HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(Json.write(arguments))));
    }

    long unsettled(String queue) throws IOException, InterruptedException {
        return number(get("destination/show?destination=" + queue), "unsettled");
    }

    /** The first number of this name in an answer. */
    static long number(String answer, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":(\\d+)").matcher(answer);
        if (!found.find()) throw new RigException("no " + name + " in " + answer);
        return Long.parseLong(found.group(1));
    }

    private String send(String path, HttpRequest.Builder request) throws IOException, InterruptedException {
        Properties running = new Properties(); // read each time: port and secret change with every start
        running.load(new StringReader(Files.readString(data.resolve("broker.properties"))));
        request.uri(URI.create(running.getProperty("admin") + (path.startsWith("/") ? "" : "/api/v1/") + path));
        request.header("Authorization", "Bearer " + running.getProperty("secret"))
                .timeout(Duration.ofMinutes(1));
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) throw new RigException(path + ": " + response.body());
        if (response.body().contains("\":-"))
            throw new RigException("a negative figure in " + path + ": " + response.body());
        return response.body();
    }
}
