package org.larchmq.server.migrate;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.config.ConfigException;

/**
 * Reads a JAAS login.config into items: domains, their modules with the flag as text, and their options. The JDK's reader gives
 * neither lines nor the list of domains.
 */
@NullMarked
final class LoginFile {
    private final Sources sources;
    private final Path file;
    private final StreamTokenizer tokens;

    private LoginFile(Sources sources, Path file) {
        this.sources = sources;
        this.file = file;
        tokens = new StreamTokenizer(new StringReader(sources.readText(file, StandardCharsets.UTF_8)));
        tokens.resetSyntax();
        tokens.wordChars('!', 255);
        tokens.whitespaceChars(0, ' ');
        "{};=/".chars().forEach(tokens::ordinaryChar);
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.slashSlashComments(true);
        tokens.slashStarComments(true);
    }

    static List<Item> read(Sources sources, Path file) {
        try {
            return new LoginFile(sources, file).domains();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Item> domains() throws IOException {
        Item root = sources.newRoot(file);
        while (!accept(StreamTokenizer.TT_EOF)) {
            Item domain = item(root, "", "the name of a domain");
            expect('{');
            while (!accept('}')) module(domain);
            expect(';');
        }
        return root.children();
    }

    private void module(Item domain) throws IOException {
        Item module = item(domain, "", "a login module");
        String flags = "required, requisite, sufficient or optional";
        module.append(word(flags).toLowerCase(Locale.ROOT));
        if (!module.raw().matches("required|requisite|sufficient|optional")) throw expected(flags);
        Map<String, Item> options = new HashMap<>();
        while (!accept(';')) {
            Item option = item(module, "@", "an option or ';'");
            Item earlier = options.put(option.name(), option);
            if (earlier != null) earlier.unnecessary("Line " + option.line() + " replaces it.");
            expect('=');
            option.append(word("a value"));
        }
    }

    private Item item(Item parent, String prefix, String what) throws IOException {
        sources.countItem(file);
        String name = prefix + word(what);
        return parent.add(tokens.lineno(), name, "");
    }

    private String word(String what) throws IOException {
        if (accept(StreamTokenizer.TT_WORD) || accept('"') || accept('\'')) return tokens.sval;
        throw expected(what);
    }

    private boolean accept(int type) throws IOException {
        if (tokens.nextToken() == type) return true;
        tokens.pushBack();
        return false;
    }

    private void expect(char symbol) throws IOException {
        if (!accept(symbol)) throw expected("'" + symbol + "'");
    }

    private ConfigException expected(String what) {
        return new ConfigException(file + ":" + tokens.lineno() + ": expected " + what + ". Remedy: correct the file");
    }
}
