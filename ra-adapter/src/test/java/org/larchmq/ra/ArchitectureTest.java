package org.larchmq.ra;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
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
                        "org.jspecify..",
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
}
