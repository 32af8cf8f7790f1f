package org.larchmq.server.security;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.tls.Password;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a broker's first user from the environment, for containers, where no command can run before the start. */
@NullMarked
public final class InitialUser {
    static final String USER = "LARCHMQ_INITIAL_USER";
    static final String PASSWORD = "LARCHMQ_INITIAL_PASSWORD";
    static final String PASSWORD_FILE = "LARCHMQ_INITIAL_PASSWORD_FILE";

    /** The built-in role admin does not permit sending or consuming. */
    private static final String MESSAGING_ROLE = "all-destinations";

    private static final Logger LOG = LoggerFactory.getLogger(InitialUser.class);

    private InitialUser() {}

    /**
     * Does nothing when the file already has a user, so a restart never resets a changed password.
     *
     * @throws IllegalArgumentException when the variables are incomplete or contradict each other
     * @throws UsersFileException when the users file cannot be read or written
     */
    public static void create(Path usersFile, Map<String, String> environment) {
        String name = environment.getOrDefault(USER, "");
        String password = environment.getOrDefault(PASSWORD, "");
        String passwordFile = environment.getOrDefault(PASSWORD_FILE, "");
        if (name.isEmpty() && password.isEmpty() && passwordFile.isEmpty()) return;

        UsersFile users = new UsersFile(usersFile);
        if (!users.rules().users().isEmpty()) {
            LOG.info("Ignoring {}: users already exist. `larchmq user add` changes a password", USER);
            return;
        }
        if (name.isEmpty() || password.isEmpty() == passwordFile.isEmpty()) {
            throw new IllegalArgumentException(
                    "the initial user needs " + USER + " and exactly one of " + PASSWORD + " and " + PASSWORD_FILE);
        }
        String verifier = ScramVerifier.of(password.isEmpty() ? read(passwordFile) : password)
                .text();
        try {
            users.change(rules -> withAdministrator(rules, name, verifier)).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        LOG.info("Added the initial user '{}' to {}, with the roles admin and {}", name, usersFile, MESSAGING_ROLE);
    }

    private static AccessRules withAdministrator(AccessRules rules, String name, String verifier) {
        boolean hasRole = rules.roles().stream().anyMatch(role -> role.name().equals(MESSAGING_ROLE));
        return (hasRole ? rules : rules.withRole(MESSAGING_ROLE))
                .grant(MESSAGING_ROLE, Grant.of("all", "#"))
                .withUser(name, user -> user.withVerifier(verifier).withRoles(List.of("admin", MESSAGING_ROLE)));
    }

    /** Errors do not repeat the variable's value, which may be a password set by mistake. */
    private static String read(String file) {
        String password;
        try {
            password = Password.inFile(Path.of(file)).read();
        } catch (IOException e) {
            throw new IllegalArgumentException("the file named by " + PASSWORD_FILE + " cannot be read ("
                    + e.getClass().getSimpleName() + "). Remedy: mount it, and let the broker's user read it");
        }
        if (password.isEmpty()) {
            throw new IllegalArgumentException(
                    "the file named by " + PASSWORD_FILE + " is empty. Remedy: put the password on its first line");
        }
        return password;
    }
}
