package org.larchmq.wire;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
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
            .importPackages("org.larchmq");

    /** An application gets this module on its class path: it brings nothing along. */
    @Test
    void wireDependsOnMessageAndTheJdkOnly() {
        mayUse(
                "org.larchmq.wire",
                "org.larchmq.wire",
                "org.larchmq.routing",
                "org.larchmq.message",
                "java..",
                "org.jspecify..");
        mayUse("org.larchmq.routing", "org.larchmq.routing", "org.larchmq.message", "java..", "org.jspecify..");
    }

    /** Other protocols and the log share the layout of a message; frames are not their concern. */
    @Test
    void messageDependsOnTheJdkOnly() {
        mayUse("org.larchmq.message", "org.larchmq.message", "java..", "org.jspecify..");
    }

    /** Clients without TLS need nothing of it, and it knows no frames. */
    @Test
    void tlsDependsOnNoFramesAndNoLibrary() {
        mayUse(
                "org.larchmq.tls",
                "org.larchmq.tls",
                "org.larchmq.message",
                "java..",
                "org.jspecify..",
                "javax.net.ssl",
                "javax.crypto..");
    }

    @Test
    void scramDependsOnTheJdkOnly() {
        mayUse("org.larchmq.scram", "org.larchmq.scram", "java..", "org.jspecify..", "javax.crypto..");
    }

    private static void mayUse(String user, String... used) {
        var production = CLASSES.that(resideInAnyPackage(user + ".."));
        // ErrorCode implements its deprecated former name
        classes()
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(used).or(name("org.larchmq.wire.ErrorCode")))
                .check(production);
    }

    /** No class name and no object graph of a stranger is ever read. */
    @Test
    void wireAndMessageDoNotUseJavaSerialization() {
        var production = CLASSES.that(resideInAnyPackage("org.larchmq.wire..", "org.larchmq.message.."));
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.io.ObjectInputStream")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.io.ObjectOutputStream")
                .check(production);
    }
}
