package org.larchmq.peerbench;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.peerbench.load.Durability;

/** The configuration of one broker for one run: {@code targets/NAME.properties} and its templates. */
@NullMarked
record Target(Map<String, String> unexpanded, Path templates) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([\\w.-]+)}");

    static Target load(
            Path directory, String name, Durability durability, Map<String, String> variables, MavenResolver resolver)
            throws IOException, InterruptedException {
        Properties file = new Properties();
        file.load(new StringReader(Files.readString(directory.resolve(name + ".properties"))));
        Map<String, String> values = new HashMap<>(variables);
        String prefix = durability + ".";
        for (String key : file.stringPropertyNames()) {
            if (key.startsWith(prefix)) values.put(key.substring(prefix.length()), file.getProperty(key));
            else values.putIfAbsent(key, file.getProperty(key));
        }
        Target target = new Target(values, directory.resolve(name));
        if (target.has("broker.artifacts")) {
            values.put("broker.classpath", resolver.classPath(target.get("broker.artifacts")));
        }
        return target;
    }

    boolean has(String key) {
        return unexpanded.containsKey(key);
    }

    String get(String key) {
        String value = unexpanded.get(key);
        if (value == null) throw new IllegalArgumentException(templates + ".properties does not define " + key);
        return expand(value);
    }

    Map<String, String> settings() {
        return unexpanded.keySet().stream().collect(Collectors.toMap(key -> key, this::get));
    }

    List<Integer> ports() {
        return unexpanded.keySet().stream()
                .filter(key -> key.equals("port") || key.endsWith(".port"))
                .map(key -> Integer.valueOf(get(key)))
                .toList();
    }

    void writeTemplates(Path directory) throws IOException {
        if (!Files.isDirectory(templates)) return;
        try (Stream<Path> files = Files.walk(templates)) {
            for (Path template : files.filter(Files::isRegularFile).toList()) {
                Path file = directory.resolve(templates.relativize(template));
                Files.createDirectories(file.getParent());
                Files.writeString(file, expand(Files.readString(template)));
            }
        }
    }

    private String expand(String text) {
        return VARIABLE.matcher(text).replaceAll(match -> Matcher.quoteReplacement(get(match.group(1))));
    }
}
