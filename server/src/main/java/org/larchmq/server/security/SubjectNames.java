package org.larchmq.server.security;

import static java.util.Map.entry;

import java.util.Map;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.NullMarked;

/** Reads and writes certificate subjects with OpenSSL's attribute names, of which the JDK knows only a few. */
@NullMarked
final class SubjectNames {
    private static final Map<String, String> OIDS = Map.ofEntries(
            entry("SN", "2.5.4.4"),
            entry("SERIALNUMBER", "2.5.4.5"),
            entry("TITLE", "2.5.4.12"),
            entry("DESCRIPTION", "2.5.4.13"),
            entry("BUSINESSCATEGORY", "2.5.4.15"),
            entry("POSTALCODE", "2.5.4.17"),
            entry("POSTOFFICEBOX", "2.5.4.18"),
            entry("TELEPHONENUMBER", "2.5.4.20"),
            entry("NAME", "2.5.4.41"),
            entry("GN", "2.5.4.42"),
            entry("INITIALS", "2.5.4.43"),
            entry("GENERATIONQUALIFIER", "2.5.4.44"),
            entry("DNQUALIFIER", "2.5.4.46"),
            entry("PSEUDONYM", "2.5.4.65"),
            entry("ROLE", "2.5.4.72"),
            entry("ORGANIZATIONIDENTIFIER", "2.5.4.97"),
            entry("EMAILADDRESS", "1.2.840.113549.1.9.1"),
            entry("UNSTRUCTUREDNAME", "1.2.840.113549.1.9.2"),
            entry("UNSTRUCTUREDADDRESS", "1.2.840.113549.1.9.8"),
            entry("JURISDICTIONL", "1.3.6.1.4.1.311.60.2.1.1"),
            entry("JURISDICTIONST", "1.3.6.1.4.1.311.60.2.1.2"),
            entry("JURISDICTIONC", "1.3.6.1.4.1.311.60.2.1.3"));

    /** Stored role bindings have these keywords, so a further one would change which CA they match. */
    private static final Map<String, String> KEYWORDS =
            OIDS.entrySet().stream().collect(Collectors.toUnmodifiableMap(Map.Entry::getValue, Map.Entry::getKey));

    private SubjectNames() {}

    /** Throws {@link IllegalArgumentException} for a text that is not a subject. */
    static X500Principal parse(String text) {
        return new X500Principal(text.replaceFirst("^subject=", ""), OIDS);
    }

    static String format(X500Principal subject) {
        return subject.getName(X500Principal.RFC2253, KEYWORDS);
    }
}
