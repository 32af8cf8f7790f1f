package org.larchmq.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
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
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("org.larchmq.cluster.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void onlyTheGroupKnowsJGroups() {
        classes()
                .that()
                .resideOutsideOfPackage("org.larchmq.cluster.group")
                .should()
                .onlyDependOnClassesThat()
                .resideOutsideOfPackage("org.jgroups..")
                .check(CLASSES);
    }

    @Test
    void classesOfMemberAndNamingHaveNoCycles() {
        SliceAssignment topLevelClasses = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().matches("org.larchmq.cluster.(member|naming)")
                        ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "top-level classes";
            }
        };
        slices().assignedFrom(topLevelClasses).should().beFreeOfCycles().check(CLASSES);
    }

    /** Simulations run everything else. */
    @Test
    void onlyProcessClassesUseTheNetwork() {
        classes()
                .that()
                .resideInAPackage("org.larchmq.cluster.member")
                .and()
                .haveNameNotMatching(".*[.](Member|Contacts|ShardAdmission)([$].*)?")
                .should()
                .onlyDependOnClassesThat()
                .haveNameNotMatching("io.netty.*|.*[.](Links|Group|NameService)")
                .check(CLASSES);
    }
}
