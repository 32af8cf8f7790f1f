package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.User;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;
import org.larchmq.tls.TlsFiles;
import org.slf4j.LoggerFactory;

/** A handshake can be older or newer than the trust file that the logins have read. */
class CertificateLoginsTest {
    private static final TestCertificate DEVICES = TestCertificate.root("CN=Devices");
    private static final TestCertificate OFFICE = TestCertificate.root("CN=Office");
    private static final AccessRules RULES = AccessRules.of(
            List.of(new User("root", "a verifier", Set.of("admin"), Map.of()), User.named("backend")),
            List.of(new Role("device", List.of(), Set.of("ca:cn=devices"))));

    @TempDir
    private Path directory;

    private CertificateLogins loginsTrusting(String pem) throws Exception {
        List<Configuration.Given> given = Stream.of(
                        "tls.certificate=" + OFFICE.issue("localhost").write(directory.resolve("broker.pem")),
                        "tls.trust=" + Files.writeString(directory.resolve("trust.pem"), pem),
                        "tls.clientCertificates=asked",
                        "tls.userFromSubject=CN=${user}")
                .map(Configuration.Given::parse)
                .toList();
        return new CertificateLogins(
                Configuration.load(Optional.empty(), Map.of(), given).security(directory));
    }

    @Test
    void certificateOfARemovedCaIsNobody() throws Exception {
        CertificateLogins logins = loginsTrusting(DEVICES.certificatePem() + OFFICE.certificatePem());
        assertThat(logins.identityOf(DEVICES.issue("root").chain(), RULES).map(Identity::source))
                .contains(Identity.Source.CA);

        Files.writeString(directory.resolve("trust.pem"), OFFICE.certificatePem());
        logins.reload();

        for (String user : List.of("root", "backend")) {
            assertThat(logins.identityOf(DEVICES.issue(user).chain(), RULES)).isEmpty();
            assertThat(logins.identityOf(OFFICE.issue(user).chain(), RULES)).contains(Identity.local(user));
        }
    }

    @Test
    void aReloadEndsTheLoginsOfARemovedCaAtOnce() throws Exception {
        Path trust =
                Files.writeString(directory.resolve("trust.pem"), DEVICES.certificatePem() + OFFICE.certificatePem());
        String[] settings = {
            "admin.tls=true",
            "tls.certificate=" + OFFICE.issue("localhost").write(directory.resolve("broker.pem")),
            "tls.trust=" + trust,
            "tls.clientCertificates=asked",
            "tls.userFromSubject=CN=${user}"
        };
        try (var broker = new AdministeredBroker(directory.resolve("data"), settings).start()) {
            broker.call("user set", "user", "root", "roles", List.of("admin"));
            var files = TlsFiles.of(DEVICES.issue("root").write(directory.resolve("root.pem")), null, trust);
            var client = new AdminClient(broker.administration.url().replace("127.0.0.1", "localhost"), files, "");
            client.logIn("", "");

            Files.writeString(trust, OFFICE.certificatePem());
            broker.call("reload");

            assertThatThrownBy(() -> client.logIn("", "")).isInstanceOfAny(AdminException.class, IOException.class);
        }
    }

    @Test
    void unbindingACaAdmitsNobodyNew() throws Exception {
        TestCertificate factory = DEVICES.subordinate("CN=Factory");
        CertificateLogins logins =
                loginsTrusting(DEVICES.certificatePem() + factory.certificatePem() + OFFICE.certificatePem());
        AccessRules unbound = RulesYaml.parse(RulesYaml.format(
                        AccessRules.of(List.of(), RULES.roles()).unbind("device", "ca:cn=devices")))
                .withUser("root", user -> RULES.user("root"))
                .withUser("backend", user -> user);

        for (TestCertificate issuer : List.of(DEVICES, factory)) {
            assertThat(logins.identityOf(issuer.issue("root").chain(), unbound).flatMap(unbound::refusalOf))
                    .isPresent();
            assertThat(logins.identityOf(issuer.issue("backend").chain(), unbound))
                    .contains(Identity.local("backend"));
            assertThat(logins.identityOf(issuer.issue("pump").chain(), unbound)).isEmpty();
        }
        assertThat(logins.identityOf(OFFICE.issue("root").chain(), unbound)).contains(Identity.local("root"));
        assertThat(logins.identityOf(DEVICES.issue("root").chain(), unbound.unblock("ca:CN=Devices")))
                .contains(Identity.local("root"));
    }

    @Test
    void aCaIsBlockedOnlyWhileItHasNoBinding() {
        AccessRules twice = RULES.bind("viewer", "ca:cn=devices").bind("viewer", "oidc:staff");

        assertThat(twice.unbind("viewer", "ca:cn=devices").unbind("viewer", "oidc:staff"))
                .isEqualTo(RULES);
        assertThat(RULES.unbind("device", "ca:cn=devices").blocked().names()).containsExactly("ca:cn=devices");
        assertThat(RULES.unbind("device", "ca:cn=devices").bind("device", "ca:cn=devices"))
                .isEqualTo(RULES);
    }

    @Test
    void aBlockedCaMayBeWrittenLikeItsBinding() {
        AccessRules rules = RulesYaml.parse("blocked: ['CA: CN=Devices, O=Example', 'ca:not a subject', Pump7]");

        assertThat(rules.hasBlockedCa(Set.of("cn=devices,o=example"))).isTrue();
        assertThat(rules.blocked().names()).contains("ca:not a subject", "Pump7");
    }

    @Test
    void blockingABoundCaIsRefusedBecauseItsDevicesWouldStay() {
        assertThatThrownBy(() -> RULES.block("ca:cn=devices")).hasMessageContaining("role unbind");
    }

    /** A binding can also disappear with an edit of the users file, or with a restore. */
    @Test
    void aCaWhoseCertificatesReplacePasswordsIsLoggedOnce() throws Exception {
        CertificateLogins logins = loginsTrusting(DEVICES.certificatePem() + OFFICE.certificatePem());
        Logger logger = (Logger) LoggerFactory.getLogger(CertificateLogins.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            for (String user : List.of("backend", "root", "root")) {
                for (TestCertificate issuer : List.of(DEVICES, OFFICE))
                    logins.identityOf(issuer.issue(user).chain(), RULES);
            }
            assertThat(log.list).singleElement().asString().contains("LMQ422", "ca:cn=office", "'root'");

            logins.identityOf(OFFICE.issue("root").chain(), RULES.block("ca:cn=ofice"));
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }

        assertThat(log.list).as("after a block that misses the CA").hasSize(2);
    }

    @Test
    void certificateThatIsItselfTrustedLogsIn() throws Exception {
        TestCertificate pinned = OFFICE.issue("root");
        CertificateLogins logins = loginsTrusting(pinned.certificatePem());

        assertThat(logins.identityOf(pinned.chain(), RULES)).contains(Identity.local("root"));
        assertThat(logins.identityOf(List.of(OFFICE.issue("backend").certificate(), pinned.certificate()), RULES))
                .isEmpty();
    }
}
