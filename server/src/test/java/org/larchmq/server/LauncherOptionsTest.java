package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher with echo in place of java, to see the JVM options that it chooses. */
@DisabledOnOs(OS.WINDOWS)
class LauncherOptionsTest {
    private static final List<String> VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "LARCHMQ_JAVA_OPTS");

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void collectorAndHeapFromTheEnvironmentReplaceTheDefaults(String variable) throws Exception {
        assertThat(options("start", variable, "-XX:+UseG1GC"))
                .doesNotContain("UseParallelGC")
                .contains("MaxRAMPercentage=25");
        assertThat(options("start", variable, "-XX:MaxRAMPercentage=75"))
                .contains("UseParallelGC")
                .doesNotContain("MaxRAMPercentage");
        assertThat(options("status", variable, "-Da=b '-XX:+UseZGC'")).doesNotContain("UseSerialGC");
        assertThat(options("status", variable, "-XX:+UseContainerSupport -XX:+DisableExplicitGC"))
                .contains("UseSerialGC");
    }

    @Test
    void argumentFilesAreInspected(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("jvm.options"), "# -Xmx1g\r\n-XX:+UseG1GC\r\n");
        assertThat(options("start", "JDK_JAVA_OPTIONS", "@" + file))
                .doesNotContain("UseParallelGC")
                .contains("MaxRAMPercentage=25");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "--debug start"})
    void aBrokerGetsItsOptionsButNotTheTools(String command) throws Exception {
        assertThat(options(command, "LARCHMQ_JAVA_OPTS", "-Xmx77m"))
                .contains("-Xmx77m", "/lib/*")
                .doesNotContain("/tools/*");
    }

    private static String options(String command, String variable, String value) throws Exception {
        var builder = new ProcessBuilder(("sh src/main/dist/bin/larchmq " + command).split(" "));
        builder.redirectErrorStream(true);
        VARIABLES.forEach(builder.environment()::remove);
        builder.environment().putAll(Map.of("LARCHMQ_JAVA", "echo", variable, value));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
