package org.larchmq.server.bridge;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.config.ConfigException;

/** Loads another broker's client, which shares only the JDK, the messaging API and SLF4J with the bridge. */
@NullMarked
final class ClientLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    ClientLoader(List<BridgeConfig.ClassPathEntry> classpath) throws IOException {
        super("remote-client", urls(classpath), getPlatformClassLoader());
    }

    private static URL[] urls(List<BridgeConfig.ClassPathEntry> classpath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (BridgeConfig.ClassPathEntry entry : classpath) {
            List<Path> files = expand(entry);
            if (files.isEmpty())
                throw new ConfigException("remote.classpath: there is no jar at " + entry.path()
                        + ". Remedy: copy the other broker's client there");
            for (Path file : files) urls.add(file.toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }

    private static List<Path> expand(BridgeConfig.ClassPathEntry entry) throws IOException {
        if (!entry.isWildcard()) return Files.exists(entry.path()) ? List.of(entry.path()) : List.of();
        if (!Files.isDirectory(entry.path())) return List.of();
        try (Stream<Path> files = Files.list(entry.path())) {
            return files.filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isShared = name.startsWith("jakarta.jms.") || name.startsWith("org.slf4j.");
        return isShared ? ClientLoader.class.getClassLoader().loadClass(name) : super.loadClass(name, resolve);
    }
}
