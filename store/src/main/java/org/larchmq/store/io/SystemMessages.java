package org.larchmq.store.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Translates error messages of the C library back to English. Java exposes no errno, only its text, and glibc localizes that text.
 * The translations come from glibc's own message catalogs. musl and macOS do not localize. Immutable.
 */
@NullMarked
final class SystemMessages {
    private static final List<Path> CATALOG_ROOTS =
            List.of(Path.of("/usr/share/locale"), Path.of("/usr/share/locale-langpack"));
    private static final Pattern LOCALE = Pattern.compile("(?:^|:)(([a-z]{2,3})(?:_[A-Z]{2})?)");
    private static final Pattern CHARSET = Pattern.compile("charset=(\\S+)");
    private static final int MO_MAGIC = 0x950412de;

    private final Map<String, String> englishByTranslation = new HashMap<>();

    /** Loads the catalogs of this process's languages. */
    SystemMessages() {
        this(System.getenv(), CATALOG_ROOTS);
    }

    SystemMessages(Map<String, String> environment, List<Path> catalogRoots) {
        for (String language : languages(environment)) {
            for (Path root : catalogRoots) load(root.resolve(language).resolve("LC_MESSAGES/libc.mo"));
        }
    }

    /** Returns the English original of a message, or the message itself if it is not a known translation. */
    String toEnglish(String message) {
        return englishByTranslation.getOrDefault(message, message);
    }

    private static Set<String> languages(Map<String, String> environment) {
        Set<String> languages = new LinkedHashSet<>();
        for (String variable : List.of("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")) {
            Matcher locale = LOCALE.matcher(environment.getOrDefault(variable, ""));
            while (locale.find()) languages.addAll(List.of(locale.group(1), locale.group(2)));
        }
        return languages;
    }

    private void load(Path catalog) {
        if (!Files.isRegularFile(catalog)) return;
        try {
            parse(ByteBuffer.wrap(Files.readAllBytes(catalog)));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LoggerFactory.getLogger(SystemMessages.class).debug("Cannot read the message catalog {}", catalog, e);
        }
    }

    /**
     * Reads a gettext MO file: magic 4, revision 4, count 4, and the offsets (4 each) of the tables of originals and of translations.
     * A table row is length 4, offset 4. The first translation is a header that names the charset.
     */
    private void parse(ByteBuffer file) {
        if (file.getInt(0) != MO_MAGIC) file.order(ByteOrder.LITTLE_ENDIAN);
        if (file.getInt(0) != MO_MAGIC) throw new IllegalArgumentException("not an MO file");
        int count = file.getInt(8);
        int originals = file.getInt(12);
        int translations = file.getInt(16);
        Matcher header = CHARSET.matcher(string(file, translations, StandardCharsets.ISO_8859_1));
        Charset charset = header.find() ? Charset.forName(header.group(1)) : StandardCharsets.UTF_8;
        for (int i = 1; i < count; i++) {
            englishByTranslation.putIfAbsent(
                    string(file, translations + 8 * i, charset), string(file, originals + 8 * i, charset));
        }
    }

    private static String string(ByteBuffer file, int row, Charset charset) {
        return new String(file.array(), file.getInt(row + 4), file.getInt(row), charset);
    }
}
