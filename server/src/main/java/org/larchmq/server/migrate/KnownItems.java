package org.larchmq.server.migrate;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The verdicts on items that need no translation or have none, from the product's resource file, which explains its format. */
@NullMarked
final class KnownItems {
    private record Entry(Pattern path, Optional<String> value, Verdict verdict, String reason) {}

    private final List<Entry> entries = new ArrayList<>();

    KnownItems(Product product) {
        String[] heading = {};
        for (String line : (resource(product.id()) + resource("common")).lines().toList()) {
            if (line.isBlank() || line.startsWith("#")) continue;
            if (!line.startsWith(" ")) {
                heading = line.split(": ", 2);
                continue;
            }
            String[] words = line.strip().split(":? +", -1);
            for (int i = 1; i < words.length; i++) {
                String[] parts = words[i].split("=", 2);
                entries.add(new Entry(
                        Pattern.compile(Pattern.quote(words[0] + "/" + parts[0]).replace("*", "\\E[^/]*\\Q")),
                        Stream.of(parts).skip(1).findFirst(),
                        Verdict.valueOf(heading[0].toUpperCase(Locale.ROOT)),
                        heading[1]));
            }
        }
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(KnownItems.class.getResourceAsStream(name + ".txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void judge(Item parent, Item item) {
        String path = parent.name() + "/" + item.name();
        entries.stream()
                .filter(entry -> entry.path().matcher(path).matches())
                .filter(entry -> entry.value()
                        .map(value -> value.equalsIgnoreCase(
                                item.resolved().orElse("").strip()))
                        .orElse(true))
                .findFirst()
                .ifPresentOrElse(
                        entry -> item.mark(entry.verdict(), entry.reason()),
                        () -> item.unsupported("It has no translation, and is left out."));
    }
}
