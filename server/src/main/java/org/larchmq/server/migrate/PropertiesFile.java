package org.larchmq.server.migrate;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.config.ConfigException;

/** Reads a Java properties file into items, in ISO 8859-1 as both brokers do. */
@NullMarked
final class PropertiesFile {
    private PropertiesFile() {}

    /** Returns the entries by key. */
    static Map<String, Item> read(Sources sources, Path file) {
        Item root = sources.newRoot(file);
        Map<String, Item> entries = new LinkedHashMap<>();
        Iterator<String> lines =
                sources.readText(file, StandardCharsets.ISO_8859_1).lines().iterator();
        int number = 0;
        while (lines.hasNext()) {
            int first = ++number;
            StringBuilder entry = new StringBuilder(lines.next().stripLeading());
            if (entry.isEmpty() || entry.charAt(0) == '#' || entry.charAt(0) == '!') continue;
            for (; continues(entry) && lines.hasNext(); number++)
                entry.append('\n').append(lines.next());
            sources.countItem(file);
            Properties parsed = parse(entry.toString(), file + ":" + first);
            for (String key : parsed.stringPropertyNames()) {
                Item earlier = entries.remove(key);
                if (earlier != null) earlier.unnecessary("Line " + first + " replaces it.");
                String value = parsed.getProperty(key, "");
                // A word on a line of its own may be a wrapped password, so it is not named.
                entries.put(key, root.add(first, value.isEmpty() ? "entry" : key, value));
            }
        }
        return entries;
    }

    private static boolean continues(CharSequence line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') backslashes++;
        return backslashes % 2 == 1;
    }

    private static Properties parse(String entry, String place) {
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(entry));
            return properties;
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(place + ": malformed Unicode escape. Remedy: double the backslash");
        }
    }
}
