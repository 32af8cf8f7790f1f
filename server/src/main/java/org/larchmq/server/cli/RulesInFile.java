package org.larchmq.server.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.operation.AccessOperations;
import org.larchmq.server.operation.LoginOperations;
import org.larchmq.server.operation.MqttStateOperations;
import org.larchmq.server.operation.UserBlocks;
import org.larchmq.server.security.AuditFile;
import org.larchmq.server.security.Bindings;
import org.larchmq.server.security.CertificateLogins;
import org.larchmq.server.security.SecuritySettings;
import org.larchmq.server.security.UsersFile;

/** Edits the users file of a broker that cannot be asked, and records that in its audit file. */
final class RulesInFile implements RuleEditor {
    private final SecuritySettings settings;
    private final UsersFile file;
    private final boolean hasMqtt;
    private final Runnable beforeChange;

    RulesInFile(SecuritySettings settings, Path usersFile, boolean hasMqtt, Runnable beforeChange) {
        this.hasMqtt = hasMqtt;
        this.beforeChange = beforeChange;
        this.settings = settings;
        this.file = new UsersFile(usersFile);
    }

    @Override
    public AccessRules rules() {
        return file.rules();
    }

    @Override
    public void putUser(String name, String password, List<String> roles, Map<UserLimit, Long> limits) {
        String verifier = password == null ? null : ScramVerifier.of(password).text();
        String detail = (password == null ? "" : "new password ")
                + (roles == null ? "" : "roles " + roles + " ")
                + (limits.isEmpty() ? "" : "limits " + limits);
        UnaryOperator<User> edit = user -> user.withVerifier(verifier == null ? user.verifier() : verifier)
                .withRoles(roles == null ? user.roles() : roles)
                .withLimits(limits);
        change("user.set", name, detail.strip(), rules -> rules.withUser(name, edit));
    }

    @Override
    public String removeUser(String name, boolean isDryRun) {
        if (!isDryRun) change("user.remove", name, "", rules -> rules.withoutUser(name));
        return (isDryRun ? "Would remove" : "Removed") + " user '" + name + "'"
                + (hasMqtt ? MqttStateOperations.warningForUser(name) : "")
                + AccessOperations.warningForRemoval(rules());
    }

    @Override
    public String block(String name) {
        String entry = Bindings.normalizeBlocked(name);
        change("user.block", name, "", rules -> rules.block(entry));
        if (Bindings.sourceOf(entry) == Identity.Source.CA)
            return UserBlocks.summaryForCa(entry, new CertificateLogins(settings).whyIneffective(entry));
        return UserBlocks.summary(
                name, Optional.ofNullable(settings.userFromSubject()).flatMap(pattern -> pattern.userOfText(name)));
    }

    @Override
    public void unblock(String name) {
        change("user.unblock", name, "", rules -> rules.unblock(Bindings.normalizeBlocked(name)));
    }

    @Override
    public void addRole(String name) {
        change("role.add", name, "", rules -> rules.withRole(name));
    }

    @Override
    public void removeRole(String name) {
        change("role.remove", name, "", rules -> rules.withoutRole(name));
    }

    @Override
    public void grant(String role, Grant grant) {
        change("permission.grant", role, grant.toString(), rules -> rules.grant(role, grant));
    }

    @Override
    public void revoke(String role, Grant grant) {
        change("permission.revoke", role, grant.toString(), rules -> rules.revoke(role, grant));
    }

    @Override
    public String bind(String role, String binding) {
        change("role.bind", role, binding, rules -> rules.bind(role, binding));
        return LoginOperations.describeBind(
                role,
                binding,
                settings.external().has(Bindings.sourceOf(binding)),
                new CertificateLogins(settings).whyIneffective(binding));
    }

    @Override
    public String unbind(String role, String binding) {
        change("role.unbind", role, binding, rules -> rules.unbind(role, binding));
        return LoginOperations.describeUnbind(role, binding);
    }

    private void change(String action, String target, String detail, UnaryOperator<AccessRules> change) {
        beforeChange.run();
        try {
            file.change(change).join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
        try (AuditFile audit = new AuditFile(settings.auditFile(), settings.auditBytes(), System::currentTimeMillis)) {
            audit.record(AuditEvent.ok(AuditFile.BY_FILE, action, target, detail));
        }
    }
}
