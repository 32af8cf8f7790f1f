package org.larchmq.ra;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.larchmq.checker.source.SourceLimits;

class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("org.larchmq.ra");

    @Test
    void theAdapterUsesWhatTheClientOffersToAdapters() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "javax.naming..",
                        "javax.security.auth..",
                        "javax.transaction.xa..",
                        "jakarta.jms..",
                        "jakarta.resource..",
                        "jakarta.transaction",
                        "org.larchmq.jms",
                        "org.larchmq.jms.destination",
                        "org.larchmq.jms.extension",
                        "org.larchmq.jms.spi",
                        "org.larchmq.ra..")
                .check(CLASSES);
    }

    @Test
    void theTwoDirectionsDoNotKnowEachOther() {
        noClasses()
                .that()
                .resideInAPackage("org.larchmq.ra.inbound")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.larchmq.ra.outbound")
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage("org.larchmq.ra.outbound")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.larchmq.ra.inbound")
                .check(CLASSES);
    }

    @Test
    void filesMethodsAndParameterListsAreShort() throws IOException {
        assertThat(SourceLimits.exceeded(Path.of("src/main/java"))).isEmpty();
    }
}
