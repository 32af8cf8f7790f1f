package org.larchmq.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.checker.source.SourceLimits;

class ArchitectureTest {
    private static final Path SOURCES = Path.of("src/main/java");
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("org.larchmq.cluster");

    /** No thread, lock, clock, file or socket: a simulation can own everything that the quorum sees. */
    @Test
    void theQuorumIsAPureStateMachine() {
        classes()
                .that()
                .resideInAPackage("org.larchmq.cluster.quorum..")
                .should()
                .onlyAccessClassesThat()
                .resideInAnyPackage(
                        "org.larchmq.cluster.quorum..",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "java.lang")
                .andShould()
                .onlyAccessClassesThat()
                .haveNameNotMatching("java\\.lang\\.(Thread.*|System|Runtime|Process.*)")
                .check(classes);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("org.larchmq.cluster.(*)..").should().beFreeOfCycles().check(classes);
    }

    @Test
    void theQuorumStaysSmallEnoughToBeReadInOneSitting() throws IOException {
        long lines = 0;
        try (var files = Files.walk(SOURCES.resolve("org/larchmq/cluster/quorum/core"))) {
            for (Path file : files.filter(Files::isRegularFile).toList())
                lines += Files.readAllLines(file).size();
        }
        assertThat(lines).isLessThanOrEqualTo(1_500);
    }

    @Test
    void filesMethodsAndParameterListsAreShort() throws IOException {
        assertThat(SourceLimits.exceeded(SOURCES)).isEqualTo(List.of());
    }

    @Test
    void onlyTheGroupKnowsJGroups() {
        classes()
                .that()
                .resideOutsideOfPackage("org.larchmq.cluster.group")
                .should()
                .onlyDependOnClassesThat()
                .resideOutsideOfPackage("org.jgroups..")
                .check(classes);
    }
}
