package org.larchmq.jms;

import static com.tngtech.archunit.base.DescribedPredicate.anyElementThat;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.scram.SaltedPasswords;

@Tag("slow")
class ArchitectureTest {
    private static final String INTERNAL = "org.larchmq.jms.internal.";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("org.larchmq.jms");

    @Test
    void theProviderDependsOnlyOnTheJdkTheApiSlf4jAndWire() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "org.jspecify..",
                        "javax.sql..",
                        "javax.naming..",
                        "javax.transaction.xa..",
                        "javax.net.ssl",
                        "jakarta.jms..",
                        "org.slf4j..",
                        "net.jpountz.lz4..",
                        "com.github.luben.zstd..",
                        "org.springframework.transaction.support",
                        "org.larchmq.wire..",
                        "org.larchmq.message",
                        "org.larchmq.tls",
                        "org.larchmq.routing",
                        "org.larchmq.scram",
                        "org.larchmq.compression",
                        "org.larchmq.jms..")
                .check(CLASSES);
    }

    @Test
    void onlyTheCodecsNameTheLibrariesThatMayBeMissing() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("net.jpountz..", "com.github.luben..")
                .check(CLASSES);
    }

    @Test
    void onlyOneClassNeedsSpring() {
        noClasses()
                .that()
                .doNotHaveSimpleName("SpringSynchronization")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.springframework..")
                .check(CLASSES);
    }

    /** The module's packages from bottom to top: each may use only those before it. */
    private static final List<String> ROOMS = List.of(
            INTERNAL + "time",
            "org.larchmq.jms.error",
            INTERNAL + "error",
            "org.larchmq.jms.destination",
            INTERNAL + "options",
            INTERNAL + "jndi",
            INTERNAL + "compression",
            INTERNAL + "closing",
            INTERNAL + "message",
            "org.larchmq.jms.spi",
            INTERNAL + "net",
            INTERNAL + "link",
            INTERNAL + "send",
            INTERNAL + "half",
            INTERNAL + "receive",
            INTERNAL + "transaction",
            INTERNAL + "session",
            "org.larchmq.jms.extension",
            "org.larchmq.jms.message",
            "org.larchmq.jms.options",
            "org.larchmq.jms");

    @Test
    void roomsDependOneWay() {
        classes().should().resideInAnyPackage(ROOMS.toArray(String[]::new)).check(CLASSES);
        for (int i = 0; i < ROOMS.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(ROOMS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(ROOMS.subList(i + 1, ROOMS.size()).toArray(String[]::new))
                    .check(CLASSES);
        }
    }

    @Test
    void onlyTheClockReadsTheTime() {
        noClasses()
                .that()
                .resideOutsideOfPackage(INTERNAL + "time")
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Instant.class, "now")
                .check(CLASSES);
    }

    @Test
    void onlyTheNetRoomOpensSockets() {
        noClasses()
                .that()
                .resideOutsideOfPackage(INTERNAL + "net")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java[.]net[.](?!URL(En|De)coder$).*") // these two only convert text
                .check(CLASSES);
    }

    @Test
    void onlyOneClassMakesThreads() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(INTERNAL + "net.Threads")
                .should()
                .callConstructorWhere(target(owner(assignableTo(Thread.class))))
                .check(CLASSES);
    }

    @Test
    void anAdapterSeesNoInternalTypes() {
        noMethods()
                .that()
                .arePublic()
                .and()
                .areDeclaredInClassesThat()
                .resideInAPackage("org.larchmq.jms.spi")
                .and()
                .areDeclaredInClassesThat()
                .arePublic()
                .should()
                .haveRawReturnType(resideInAPackage(INTERNAL + "."))
                .orShould()
                .haveRawParameterTypes(anyElementThat(resideInAPackage(INTERNAL + ".")))
                .check(CLASSES);
    }

    @Test
    void theTransportKnowsNoMessages() {
        noClasses()
                .that()
                .resideInAPackage(INTERNAL + "net")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(INTERNAL + "message")
                .check(CLASSES);
    }

    @Test
    void noOtherModuleUsesTheInternalPackages() throws IOException {
        assertThat(sourcesOfOtherModules())
                .isNotEmpty()
                .allSatisfy(file -> assertThat(Files.readString(file)).doesNotContain(INTERNAL));
    }

    private static List<Path> sourcesOfOtherModules() throws IOException {
        Path module = Path.of("").toAbsolutePath();
        try (Stream<Path> modules = Files.list(module.getParent())) {
            List<Path> sources = modules.filter(other -> !other.equals(module))
                    .map(other -> other.resolve("src"))
                    .filter(Files::isDirectory)
                    .toList();
            return sources.stream().flatMap(ArchitectureTest::javaFiles).toList();
        }
    }

    private static Stream<Path> javaFiles(Path directory) {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void saltedPasswordsAreNotKeptForTheLifeOfTheProcess() {
        fields().that()
                .haveRawType(SaltedPasswords.class)
                .should()
                .notBeStatic()
                .check(CLASSES);
        fields().that()
                .haveRawType(SaltedPasswords.class)
                .should()
                .notBeStatic()
                .allowEmptyShould(true)
                .check(new ClassFileImporter().importPackages("org.larchmq.scram"));
    }
}
