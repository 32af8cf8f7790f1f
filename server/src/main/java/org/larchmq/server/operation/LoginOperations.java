package org.larchmq.server.operation;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.Identity.Source;
import org.larchmq.broker.access.LoginFailure;
import org.larchmq.broker.access.User;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.Names;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.security.Bindings;
import org.larchmq.server.security.CertificateLogins;
import org.larchmq.server.security.ExternalLogins;

/** Operations for LDAP and OIDC logins: role bindings, and the test of a login. */
@NullMarked
public final class LoginOperations {
    private static final Parameter<String> ROLE = AccessOperations.ROLE;
    private static final Parameter<String> GROUP =
            Parameter.text("group", "The group, as ldap:DN, oidc:GROUP or ca:SUBJECT.");
    private static final Parameter<String> USER =
            Parameter.text("user", "The login name, or $token for an access token.", Names.MAX_NAME_BYTES);
    private static final Parameter<String> PASSWORD = Parameter.text(
                    "password", "The password or access token.", Identity.MAX_TOKEN_BYTES)
            .or("");

    /**
     * What a login would result in.
     *
     * @param subject the directory entry, or the token's subject
     * @param groups in the form that 'role bind' takes
     * @param step the step that failed
     * @param note which kind of group is not listed
     */
    public record LoginReport(
            boolean accepted,
            String user,
            Source source,
            String subject,
            List<String> groups,
            List<String> roles,
            Optional<String> step,
            Optional<String> reason,
            Optional<String> note) {
        String summary() {
            return source + step.map(name -> ", failed at " + name).orElse(", accepted");
        }
    }

    private LoginOperations() {}

    static List<Operation> all() {
        return List.of(
                Operation.changing(
                                "role bind",
                                "Give a role to the members of an LDAP or OIDC group, or to the certificates of a CA.")
                        .shards(ShardPlan.METADATA)
                        .by(ConsoleRole.ADMIN)
                        .with(ROLE, GROUP)
                        .does(LoginOperations::bind),
                Operation.changing("role unbind", "Take a role away from a group or CA.")
                        .shards(ShardPlan.METADATA)
                        .by(ConsoleRole.ADMIN)
                        .with(ROLE, GROUP)
                        .does(LoginOperations::unbind),
                // a POST, which keeps the secret out of the URL
                Operation.changing(
                                "login test",
                                "Try a password or access token, and show the groups and roles, or the step that fails.")
                        .local()
                        .by(ConsoleRole.ADMIN)
                        .with(USER, PASSWORD)
                        .answers(LoginReport.class, LoginOperations::test));
    }

    private static Outcome bind(Call call) {
        String binding = Bindings.normalize(call.get(GROUP));
        boolean hasSource = call.services().external().has(Bindings.sourceOf(binding));
        Optional<String> caProblem = CertificateLogins.whyIneffective(
                call.services().node().settings().authenticator(), binding);
        return AccessOperations.change(
                call,
                describeBind(call.get(ROLE), binding, hasSource, caProblem),
                rules -> rules.bind(call.get(ROLE), binding));
    }

    public static String describeBind(String role, String binding, boolean hasSource, Optional<String> caProblem) {
        return "Bound role '" + role + "' to " + binding
                + caProblem.map(why -> ". Warning: " + why).orElse("")
                + (hasSource || Bindings.sourceOf(binding) == Source.CA
                        ? ""
                        : ". It takes effect once the broker runs with security." + Bindings.sourceOf(binding));
    }

    private static Outcome unbind(Call call) {
        String binding = Bindings.normalize(call.get(GROUP));
        return AccessOperations.change(
                call, describeUnbind(call.get(ROLE), binding), rules -> rules.unbind(call.get(ROLE), binding));
    }

    public static String describeUnbind(String role, String binding) {
        return "Unbound role '" + role + "' from " + binding
                + (Bindings.sourceOf(binding) == Source.CA
                        ? ". If that CA now has no role, 'larchmq user blocked' lists it, and its certificates log in"
                                + " only as local users who have no password, or through the binding of a CA above it."
                                + " To end that too, remove it and those above it from tls.trust"
                        : "");
    }

    private static LoginReport test(Call call) {
        ExternalLogins external = call.services().external();
        String user = call.get(USER);
        Logins.refuseToken(user);
        Source source = external.sourceOf(user);
        Identity identity = Identity.local(user);
        Optional<String> note = Optional.empty();
        try {
            if (source == Source.LOCAL)
                return report(identity, source, testLocal(call, user).roles(), Optional.empty(), note);
            ExternalCredentials.requirePrivate(call.caller());
            if (source == Source.LDAP && call.services().mayHaveOutdatedUsers())
                call.services().logins().lease().check(call.caller().as(identity));
            identity = ExternalCredentials.await(external.source(source).test(user, call.get(PASSWORD)));
            note = external.source(source).groupsNote();
            return report(identity, source, call.rules().boundRoles(external.admit(identity)), Optional.empty(), note);
        } catch (LoginFailure e) {
            return report(identity, source, List.of(), Optional.of(e), note);
        }
    }

    private static User testLocal(Call call, String name) {
        Optional<User> user = call.rules().findUser(name);
        Authenticator authenticator = call.services().node().settings().authenticator();
        if (user.isPresent()
                && Node.await(
                        authenticator.authenticate(name, call.get(PASSWORD)).toCompletableFuture())) return user.get();
        String directory = call.services().external().has(Source.LDAP)
                ? "the directory is not asked for a reserved name or a local user's name, in any case"
                : "security.ldap is not configured";
        throw new LoginFailure(
                LoginFailure.Kind.INVALID_CREDENTIALS,
                user.isPresent() ? "password" : "name",
                (user.isPresent() ? "this is not the local user's password" : "no local user has exactly this name")
                        + ", and " + directory + "; see 'larchmq user list'");
    }

    private static LoginReport report(
            Identity identity,
            Source source,
            Collection<String> roles,
            Optional<LoginFailure> failure,
            Optional<String> note) {
        return new LoginReport(
                failure.isEmpty(),
                identity.user(),
                source,
                identity.subject(),
                identity.groups().stream()
                        .map(group -> source + ":" + group)
                        .sorted()
                        .toList(),
                roles.stream().sorted().toList(),
                failure.map(LoginFailure::step),
                failure.map(LoginFailure::getMessage),
                note);
    }
}
