package org.larchmq.servers.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * How a server differs from that of the order service.
 *
 * @param configuration is added to the server's recipe, in the same language
 */
record Setting(List<String> javaOptions, String configuration) {
    /** Starts fast, and frees all that nothing needs, such as undeployed applications, with each garbage collection. */
    static Setting forTests(String server) {
        return new Setting(
                List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:SoftRefLRUPolicyMSPerMB=0"),
                read(server + "-tests"));
    }

    /** Has the adapter of Artemis beside ours, and room for 64 beans at the same time. */
    static Setting forSpeed(String server, ArtemisProcess artemis) {
        return new Setting(
                List.of("-XX:+UseParallelGC", "-Xms512m"),
                read(server + "-speed").replace("ARTEMIS_RAR", artemis.adapter().toString()));
    }

    private static String read(String name) {
        try {
            return Files.readString(Path.of("src/test/settings", name + ".txt"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
