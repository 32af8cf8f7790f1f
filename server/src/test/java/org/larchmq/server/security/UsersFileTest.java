package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.scram.ScramVerifier;

class UsersFileTest {
    // computed with Python: hashlib.pbkdf2_hmac('sha256', 'sécret'.encode(), bytes(16), 5000)
    private static final String HASH = "yAEBDKQ+w81E4Tv5c63NuoLRWoFcWIC/Tqd7R+J6RLU=";

    private Path file;

    @BeforeEach
    void nameTheFile(@TempDir Path directory) {
        file = directory.resolve("users.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "böb: 'x'", "007", "null", "true", "~", "<<", "a=${HOME}", "1e3", "😀"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void whatIsWrittenReadsBackAndOnlyTheOwnerMayReadIt(String name) throws IOException {
        AccessRules rules = AccessRules.CLOSED
                .withRole(name)
                .grant(name, Grant.of("all", "${user}"))
                .grant(name, Grant.of("send", "*"))
                .withUser(
                        name,
                        user -> user.withVerifier(ScramVerifier.ofNobody().text())
                                .withRoles(List.of(name))
                                .withLimits(Map.of(UserLimit.BYTES_PER_SECOND, 1L << 40)));
        new UsersFile(file).change(before -> rules).join();
        assertThat(new UsersFile(file).rules()).isEqualTo(rules);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void aChangeParsesTheFileOnlyIfSomebodyElseHasEditedIt() {
        UsersFile users = new UsersFile(file);
        users.change(rules -> rules.withRole("first")).join();
        AccessRules written = users.rules();
        users.change(same -> same).join();
        assertThat(users.rules()).isSameAs(written);

        new UsersFile(file).change(rules -> rules.withRole("second")).join();
        users.change(same -> same).join();
        assertThat(users.rules()).isEqualTo(written.withRole("second"));
    }

    /** Changing the owner or mode of a file changes neither its size nor its time of modification. */
    @Test
    void anUnreadableFileIsAppliedOnceItCanBeRead() {
        var isDenied = new AtomicBoolean();
        UsersFile users = new UsersFile(file, path -> {
            if (isDenied.get()) throw new AccessDeniedException(path.toString());
            return Files.readString(path);
        });
        new UsersFile(file).change(rules -> rules.withRole("new")).join();
        isDenied.set(true);
        List<String> logged = LoggedLines.of(UsersFile.class, () -> {
            assertThat(users.refresh()).isFalse();
            assertThat(users.refresh()).isFalse();
        });
        assertThat(logged).singleElement().asString().startsWith("LMQ407");

        isDenied.set(false);

        assertThat(users.refresh()).isTrue();
        assertThat(users.rules()).isEqualTo(new UsersFile(file).rules());
    }

    @Test
    void oldHashesBecomeVerifiersAndAreDropped() throws Exception {
        Files.writeString(file, "users:\n  alice: pbkdf2-sha256$5000$AAAAAAAAAAAAAAAAAAAAAA==$" + HASH);
        new UsersFile(file).secure();
        assertThat(Files.readString(file)).doesNotContain(HASH);
        AccessRules rules = new UsersFile(file).rules();
        assertThat(ScramVerifier.parse(rules.user("alice").verifier()).matches("sécret"))
                .isTrue();
        assertThat(rules.withoutUser("alice")).isEqualTo(AccessRules.FRESH);
    }

    @Test
    void aFileThatIsEmptiedOrDeletedOpensNothing() throws Exception {
        UsersFile users = new UsersFile(file);
        assertThat(users.rules()).isEqualTo(AccessRules.FRESH);
        users.change(before -> AccessRules.CLOSED).join();
        users.refresh();
        Files.writeString(file, "");
        users.refresh();
        Files.delete(file);
        users.refresh();
        assertThat(users.rules()).isEqualTo(AccessRules.CLOSED);
    }

    @Test
    void aDeeplyNestedFileIsRefusedWithTheLimit() throws IOException {
        Files.writeString(file, "users: " + "[".repeat(9_000));
        assertThatThrownBy(() -> new UsersFile(file))
                .isInstanceOf(UsersFileException.class)
                .hasMessageContainingAll("nested too deeply", "32");
    }

    @Test
    void aChangeKeepsWhatAnotherProcessHasJustWritten() {
        UsersFile users = new UsersFile(file);
        new UsersFile(file).change(rules -> rules.withUser("a", user -> user)).join();
        users.change(rules -> rules.withUser("b", user -> user)).join();
        assertThat(users.rules().users()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "users: {a: HASH",
                "users: [a]",
                "a: HASH",
                "users: {a: HASH}",
                "- a",
                "users: {a: {verifier: HASH}}",
                "users: {a: {HASH}}",
                "users: {a: {roles: x}}",
                "users: {a: pbkdf2-sha256$0$AAAAAAAAAAAAAAAAAAAAAA==$HASH}",
                "users: {a: pbkdf2-sha256$5000$AAAA$HASH}",
                "roles: {r: {q: fly}}",
                "users: {a: {roles: &r [[*r]]}}"
            })
    void aDamagedFileIsNamedAndItsSecretsAreNotShown(String text) throws IOException {
        Files.writeString(file, text.replace("HASH", HASH));
        assertThatThrownBy(() -> new UsersFile(file))
                .isInstanceOf(UsersFileException.class)
                .hasMessageContainingAll(file.toString(), "Remedy")
                .hasMessageNotContaining(HASH);
    }
}
