package org.larchmq.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DependencyTest {
    private static final JavaClasses BENCH = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("org.larchmq.bench");

    @Test
    void loadAndRigsSeeTheBrokerAsAnApplicationDoes() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "org.larchmq.bench..",
                        "org.larchmq.checker..",
                        "jakarta.jms..",
                        "org.larchmq.jms.extension",
                        "org.larchmq.message",
                        "picocli..",
                        "org.HdrHistogram..",
                        "java..",
                        "org.jspecify..",
                        "javax.net.ssl",
                        "javax.transaction.xa..",
                        "jakarta.transaction..",
                        "com.arjuna..",
                        "javax.naming..")
                .check(BENCH);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("org.larchmq.bench.(**)").should().beFreeOfCycles().check(BENCH);
    }
}
