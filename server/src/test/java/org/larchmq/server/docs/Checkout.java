package org.larchmq.server.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The source files of the project, found without Git so that the tests also run in a source archive. */
final class Checkout {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Set<String> SKIPPED = Set.of(".git", "target", "node_modules");

    private Checkout() {}

    static List<Path> pages() {
        return files(ROOT, ".md");
    }

    static List<Path> mainSources() {
        return files(ROOT, ".java").stream()
                .filter(file -> name(file).contains("/src/main/"))
                .toList();
    }

    /** The path from the root, with forward slashes. */
    static String name(Path file) {
        return ROOT.relativize(file).toString().replace('\\', '/');
    }

    static String read(Path file) {
        try {
            return Files.readString(file).replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Path> files(Path directory, String suffix) {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.sorted().toList()) {
                String name = child.getFileName().toString();
                if (name.endsWith(suffix)) found.add(child);
                else if (Files.isDirectory(child) && !SKIPPED.contains(name)) found.addAll(files(child, suffix));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }
}
