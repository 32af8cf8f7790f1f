package org.larchmq.server.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.UserLimit;

/** Reads and changes users and roles for a command. What cannot be done is thrown with a sentence for the operator. */
interface RuleEditor {
    /** Returns the rules. A verifier in them says only that the user has a password. */
    AccessRules rules() throws IOException;

    /** Changes a user, who is added when missing. Null for the password or the roles leaves them as they are. */
    void putUser(String name, String password, List<String> roles, Map<UserLimit, Long> limits) throws IOException;

    /** Returns what to tell the operator. */
    String removeUser(String name, boolean isDryRun) throws IOException;

    /** Returns the outcome, with any warning. */
    String block(String name) throws IOException;

    void unblock(String name) throws IOException;

    void addRole(String name) throws IOException;

    void removeRole(String name) throws IOException;

    void grant(String role, Grant grant) throws IOException;

    void revoke(String role, Grant grant) throws IOException;

    /** Adds a normalized binding, and returns what to tell the operator. */
    String bind(String role, String binding) throws IOException;

    /** Removes a normalized binding, and returns what to tell the operator. */
    String unbind(String role, String binding) throws IOException;
}
