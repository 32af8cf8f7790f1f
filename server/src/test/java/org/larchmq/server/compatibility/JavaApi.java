package org.larchmq.server.compatibility;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.larchmq.server.json.Json;

/** Lists what applications may use of a built checkout, one fact per line. It reads class files and loads none. */
final class JavaApi {
    /** Marks a method that an application's own implementation must have. */
    static final String REQUIRES = " requires ";

    private static final List<String> MODULES =
            List.of("wire", "jms-provider", "embedded", "ra-adapter", "spring-boot-starter");
    private static final String SETTINGS = "broker-core/target/classes/org/larchmq/broker/settings";
    private static final String SPRING_METADATA =
            "spring-boot-starter/target/classes/META-INF/spring-configuration-metadata.json";
    private static final Pattern PUBLIC = Pattern.compile(String.join(
            "|",
            "jms[.](?!internal).*",
            "embedded[.].*",
            "spring[.].*",
            "ra[.]([A-Z]|glassfish|outbound[.].*Factory).*",
            "broker[.]settings[.](?!EditDistance|BacklogLimits).*",
            "tls[.](TlsFiles|Password).*",
            "(message|wire)[.](ErrorCode|DestinationKind|Compression)"));

    private JavaApi() {}

    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0])).forEach(System.out::println);
    }

    static SortedSet<String> of(Path checkout) throws IOException {
        List<Path> paths = Stream.concat(
                        MODULES.stream().map(module -> module + "/target/classes"), Stream.of(SETTINGS))
                .map(checkout::resolve)
                .toList();
        SortedSet<String> lines = new TreeSet<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(location -> !location.contains("/jms/internal/"))
                .importPaths(paths)) {
            if (isAccessible(type) && PUBLIC.matcher(name(type)).matches())
                describe(type, fact -> lines.add(name(type) + fact));
        }
        var metadata = Json.readObject(Files.readAllBytes(checkout.resolve(SPRING_METADATA)));
        for (var property : Json.objects(metadata.get("properties")))
            lines.add(property.get("name") + " property " + property.get("type"));
        return lines;
    }

    private static void describe(JavaClass type, Consumer<String> facts) {
        facts.accept(type.isInterface() ? " interface" : " class");
        boolean isExtensible = type.isInterface()
                || (!type.getModifiers().contains(JavaModifier.FINAL)
                        && type.getConstructors().stream().anyMatch(each -> isVisible(each.getModifiers())));
        if (isExtensible) facts.accept(" extensible");
        for (JavaClass supertype : type.getAllClassesSelfIsAssignableTo()) {
            // the interfaces of the JDK's base classes differ between its versions
            if (!supertype.equals(type)
                    && isAccessible(supertype)
                    && supertype
                            .getName()
                            .matches("org.larchmq.*|jakarta.jms.*|javax.*|.*(Serializable|Closeable|Exception)")) {
                facts.accept(" is " + name(supertype));
            }
        }
        for (JavaMember member : type.getAllMembers()) {
            boolean isDeclared = member.getOwner().equals(type);
            boolean isInherited = member.getOwner().getName().startsWith("org.larchmq.")
                    && !member.getName().equals("<init>");
            if (!(isDeclared || isInherited) || !isVisible(member.getModifiers())) continue;
            String signature = signature(member);
            if (signature.matches("(toString|hashCode|equals)[(].*|.*[.]internal[.].*")) continue;
            // only Spring constructs the properties, and each new one is a parameter
            if (name(type).startsWith("spring.LarchProperties") && signature.startsWith("<init>")) continue;
            facts.accept((member.getModifiers().contains(JavaModifier.STATIC) ? " static " : " has ") + signature);
            if (isExtensible && isDeclared && member.getModifiers().contains(JavaModifier.ABSTRACT))
                facts.accept(REQUIRES + signature);
        }
    }

    private static String signature(JavaMember member) {
        if (member instanceof JavaField field) return field.getName() + ": " + name(field.getRawType());
        JavaCodeUnit code = (JavaCodeUnit) member;
        return code.getName() + "(" + names(code.getRawParameterTypes()) + "): " + name(code.getRawReturnType())
                + (code.getExceptionTypes().isEmpty() ? "" : " throws " + names(code.getExceptionTypes()));
    }

    private static boolean isAccessible(JavaClass type) {
        return isVisible(type.getModifiers())
                && type.getEnclosingClass().map(JavaApi::isAccessible).orElse(true);
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static String names(List<JavaClass> types) {
        return types.stream().map(JavaApi::name).collect(Collectors.joining(", "));
    }

    private static String name(JavaClass type) {
        if (type.isArray()) return name(type.getComponentType()) + "[]";
        return type.getName().replace("org.larchmq.", "").replace("java.lang.", "");
    }
}
