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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.larchmq.bench.support.Json;

/** The HTTP API of a rig's broker, as the owner of its data directory. */
final class AdminApi {
    private static final Pattern NEGATIVE = Pattern.compile("\"\\w+\":-");
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path data;
    private final List<String> prefix;

    AdminApi(Path data) {
        this(data, List.of());
    }

    /** @param prefix the command that enters the broker's network, where {@link #get} then runs curl; empty for none */
    AdminApi(Path data, List<String> prefix) {
        this.data = data;
        this.prefix = prefix;
    }

    /** @param path below /api/v1, unless it begins with a slash */
    String get(String path) throws IOException, InterruptedException {
        return prefix.isEmpty() ? send(path, HttpRequest.newBuilder()) : curl(path);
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

    static String withoutNegative(String path, String answer) {
        if (NEGATIVE.matcher(answer).find()) throw new RigException("a negative figure in " + path + ": " + answer);
        return answer;
    }

    private String send(String path, HttpRequest.Builder request) throws IOException, InterruptedException {
        Properties running = running();
        request.uri(URI.create(url(running, path))).timeout(LIMIT);
        request.header("Authorization", "Bearer " + running.getProperty("secret"));
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) throw new IOException(path + ": " + response.body());
        return withoutNegative(path, response.body());
    }

    private String curl(String path) throws IOException, InterruptedException {
        Properties running = running();
        String login = "Authorization: Bearer " + running.getProperty("secret");
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("curl", "-fsS", "--noproxy", "*", "-H", login, url(running, path)));
        Shell.Result result = Shell.run(LIMIT, command);
        if (result.exitCode() != 0) throw new IOException(path + ": " + result.output());
        return withoutNegative(path, result.output());
    }

    /** Read each time: port and secret change with every start. */
    private Properties running() throws IOException {
        Properties running = new Properties();
        running.load(new StringReader(Files.readString(data.resolve("broker.properties"))));
        return running;
    }

    private static String url(Properties running, String path) {
        return running.getProperty("admin") + (path.startsWith("/") ? "" : "/api/v1/") + path;
    }
}
