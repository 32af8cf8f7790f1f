package org.larchmq.samples;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SamplesTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("org.larchmq.samples");

    @Test
    void samplesUseTheStandardApiOnly() {
        classes()
                .that()
                .resideOutsideOfPackage("org.larchmq.samples.extensions")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..", "org.jspecify..", "javax.naming..", "jakarta.jms..", "org.larchmq.samples..")
                .check(CLASSES);
    }

    @Test
    void samplesOfExtensionsUseWhatApplicationsMayName() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "org.jspecify..",
                        "javax.naming..",
                        "jakarta.jms..",
                        "org.larchmq.jms",
                        "org.larchmq.jms.extension",
                        "org.larchmq.samples..")
                .check(CLASSES);
    }

    @Test
    void theFirstProgramOfTheManualIsTheOneThatCompiles() throws IOException {
        String source = Files.readString(Path.of("src/main/java/org/larchmq/samples/first/FirstProgram.java"));
        String page = Files.readString(Path.of("../docs/getting-started.md"));
        assertThat(page).contains("```java\n" + source.substring(source.indexOf("import ")) + "```");
    }
}
