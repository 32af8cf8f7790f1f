package org.larchmq.server.security;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.tls.TlsFiles;

/**
 * The settings about logins and the audit.
 *
 * @param userFromSubject finds the user in a client's certificate; null when certificates stand for no user
 * @param auditBytes      the size of all audit files together
 * @param tlsFiles        has the CAs to which roles can be bound; null when certificates stand for no user
 */
public record SecuritySettings(
        boolean allowsAnonymous,
        Set<Mechanism> mechanisms,
        SubjectPattern userFromSubject,
        Path usersFile,
        Path auditFile,
        long auditBytes,
        ExternalSettings external,
        TlsFiles tlsFiles,
        boolean populatesUserId) {
    public SecuritySettings {
        mechanisms = Collections.unmodifiableSet(new LinkedHashSet<>(mechanisms)); // with LDAP, the order matters
        if (auditBytes < 1 << 20 || auditBytes > 1 << 30)
            throw new IllegalArgumentException("security.auditSize must be from 1MiB to 1GiB");
    }

    /** The settings of a broker with local users only. */
    public SecuritySettings(
            boolean allowsAnonymous,
            Set<Mechanism> mechanisms,
            SubjectPattern userFromSubject,
            Path usersFile,
            Path auditFile,
            long auditBytes) {
        this(
                allowsAnonymous,
                mechanisms,
                userFromSubject,
                usersFile,
                auditFile,
                auditBytes,
                ExternalSettings.NONE,
                null,
                false);
    }
}
