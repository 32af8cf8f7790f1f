package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.scram.ScramVerifier;

class SecurityTest {
    private static final SecureRandom RANDOM = new SecureRandom();

    @TempDir
    private Path directory;

    private final LocalSecret secret = LocalSecret.random();
    private Path file;
    private Security authenticator;

    @BeforeEach
    void addAlice() throws IOException {
        file = directory.resolve("users.yaml");
        setPassword("alice", "secret");
        authenticator = security(true);
    }

    @AfterEach
    void close() {
        authenticator.close();
    }

    @Test
    void aUserIsLetInWithTheRightPasswordOnly() {
        assertThat(isLetIn("alice", "secret")).isTrue();
        assertThat(isLetIn("alice", "secret")).as("again, now remembered").isTrue();
        assertThat(isLetIn("alice", "wrong")).isFalse();
        assertThat(isLetIn("alice", "")).isFalse();
        assertThat(isLetIn("bob", "secret")).isFalse();
        assertThat(isLetIn("Alice", "secret")).isFalse();
    }

    @Test
    void onlyWhatWasRightIsRemembered() {
        try (PasswordChecks checks = new PasswordChecks(authenticator::verifierOf)) {
            checks.check("alice", "wrong").toCompletableFuture().join();
            checks.check("nobody", "secret").toCompletableFuture().join();
            assertThat(checks.remembered()).isZero();
            checks.check("alice", "secret").toCompletableFuture().join();
            assertThat(checks.remembered()).isEqualTo(1);
        }
    }

    @Test
    void anUnknownUserHasASaltOfItsOwnThatOutlivesARestartAndTheUsualCost() {
        String decoy = authenticator.verifierOf("bob").text();
        assertThat(decoy)
                .startsWith("SCRAM-SHA-256$4096:")
                .isNotEqualTo(authenticator.verifierOf("eve").text());
        try (Security restarted = security(true)) {
            assertThat(restarted.verifierOf("bob").text()).isEqualTo(decoy);
        }
    }

    /** The salts of the other real users stay, so a salt that changed would show that its user is unknown. */
    @Test
    void theSaltOfAnUnknownUserStaysWhenOtherUsersChange() {
        String decoy = authenticator.verifierOf("bob").text();
        setPassword("alice", "another");
        assertThat(authenticator.verifierOf("bob").text()).isEqualTo(decoy);
        setPassword("aaron", "secret");
        assertThat(authenticator.verifierOf("bob").text()).isEqualTo(decoy);
        try (Security restarted = security(true)) {
            assertThat(restarted.verifierOf("bob").text()).isEqualTo(decoy);
        }
    }

    @Test
    void closeWaitsForTheThreadThatWatchesTheUsersFile() {
        Thread closer = new Thread(authenticator::close);
        CompletableFuture<Void> change = authenticator.change(rules -> {
            if (closer.getState() != Thread.State.NEW) return rules; // a change is tried before it is made
            await().until(SecurityTest::isWatcherBlocked); // by this change
            closer.start();
            await().during(Duration.ofMillis(200)).until(closer::isAlive);
            return rules;
        });
        change.join();
        await().until(() -> !closer.isAlive());
    }

    private static boolean isWatcherBlocked() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread ->
                        thread.getName().equals("larchmq-users-file") && thread.getState() == Thread.State.BLOCKED);
    }

    @Test
    void aDamagedKeyOfSaltsIsNotOverwritten() throws IOException {
        Path key = Files.writeString(directory.resolve("users.yaml.key"), "damaged");
        try (Security restarted = security(true)) {
            assertThat(restarted.verifierOf("bob").matches("secret")).isFalse();
        }
        assertThat(key).hasContent("damaged");
    }

    /** A stranger could test guesses of a password against a salt that derives from it, without asking the broker again. */
    @Test
    void withAnUnreadableKeyNoSaltDerivesFromAPassword() throws IOException {
        Path key = directory.resolve("users.yaml.key");
        Files.delete(key);
        Files.createDirectory(key); // which not even root can read as a file
        authenticator.close();
        authenticator = security(true);
        authenticator.refresh();

        ScramVerifier alice = authenticator.verifierOf("alice");
        assertThat(authenticator.verifierOf("bob").text())
                .isEqualTo(authenticator.verifierOf("bob").text())
                .isNotEqualTo(alice.decoyFor("bob", alice).text());
        assertThat(isLetIn("alice", "secret")).isTrue();
        assertThat(isLetIn("bob", "secret")).isFalse();
        assertThat(key).isEmptyDirectory();
    }

    @Test
    void aUserWithoutPasswordCannotLogInWithOne() {
        authenticator.change(rules -> rules.withUser("robot", user -> user)).join();
        assertThat(isLetIn("robot", "")).isFalse();
        assertThat(isLetIn("robot", "secret")).isFalse();
    }

    @Test
    void whoGivesNoNameIsLetInIfThatIsAllowed() {
        assertThat(isLetIn("", "")).isTrue();
        try (Security strict = security(false)) {
            assertThat(strict.authenticate("", "").toCompletableFuture().join()).isFalse();
            assertThat(strict.authenticate("alice", "secret")
                            .toCompletableFuture()
                            .join())
                    .isTrue();
        }
    }

    @Test
    void theLocalSecretLetsItsUserInAndNobodyElse() {
        assertThat(isLetIn(LocalSecret.USER, secret.text())).isTrue();
        assertThat(isLetIn(LocalSecret.USER, LocalSecret.random().text())).isFalse();
        assertThat(isLetIn(LocalSecret.USER, "")).isFalse();
        assertThat(isLetIn("alice", secret.text())).isFalse();
    }

    @Test
    void aUserAddedWhileTheBrokerRunsIsLetIn() throws IOException {
        setPassword("bob", "other");
        assertThat(isLetIn("bob", "other")).isTrue();
    }

    @Test
    void aChangedPasswordEndsWhatWasRemembered() throws IOException {
        assertThat(isLetIn("alice", "secret")).isTrue();
        setPassword("alice", "new");
        assertThat(isLetIn("alice", "new")).isTrue();
        assertThat(isLetIn("alice", "secret")).isFalse();
    }

    @Test
    void aFileThatBecomesUnusableLeavesTheUsersAsTheyWere() throws IOException {
        java.nio.file.Files.writeString(file, "users: [");
        authenticator.refresh();
        assertThat(isLetIn("bob", "x")).isFalse();
        assertThat(isLetIn("alice", "secret")).isTrue();
    }

    @Test
    void aThousandLoginsAtOnceShareTheWork() {
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            answers.add(authenticator.authenticate("alice", "secret").toCompletableFuture());
        }
        assertThat(answers)
                .allMatch(answer -> answer.orTimeout(30, TimeUnit.SECONDS).join());
    }

    @Test
    void loginsThatNobodyWaitsForKeepNobodyWaiting() {
        List<CompletableFuture<Boolean>> guesses = new ArrayList<>();
        CompletableFuture<Boolean> last;
        do {
            last = authenticator.authenticate("bob", "guess " + guesses.size()).toCompletableFuture();
            guesses.add(last);
        } while (!last.isCompletedExceptionally());
        assertThat(guesses).hasSizeGreaterThan(1_000);
        guesses.forEach(guess -> guess.cancel(false));
        assertThat(isLetIn("alice", "secret")).isTrue();
    }

    @Test
    void whoSharesAHashWithOneThatHasGoneIsAnswered() {
        CompletableFuture<Boolean> gone =
                authenticator.authenticate("alice", "secret").toCompletableFuture();
        CompletableFuture<Boolean> waits =
                authenticator.authenticate("alice", "secret").toCompletableFuture();
        gone.cancel(false);
        assertThat(waits.orTimeout(30, TimeUnit.SECONDS).join()).isTrue();
    }

    @Test
    void rememberedCredentialsAreBounded() {
        RecentSuccesses<String> recent = new RecentSuccesses<>(3, RANDOM);
        for (int i = 0; i < 10; i++) recent.add(recent.digest("user" + i, "x"), "verifier");
        assertThat(recent.size()).isEqualTo(3);
        assertThat(recent.contains(recent.digest("user9", "x"), "verifier")).isTrue();
        assertThat(recent.contains(recent.digest("user9", "y"), "verifier")).isFalse();
        assertThat(recent.contains(recent.digest("user0", "x"), "verifier")).isFalse();
    }

    private boolean isLetIn(String user, String password) {
        return authenticator
                .authenticate(user, password)
                .toCompletableFuture()
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void aStartWithoutTheEarlierUsersFileWarns() throws IOException {
        Runnable start = () -> security(true).close();
        assertThat(LoggedLines.of(DecoyKey.class, start)).isEmpty();

        Files.delete(file);
        assertThat(LoggedLines.of(DecoyKey.class, start))
                .singleElement()
                .asString()
                .contains("LMQ444", file + ".key");

        Files.delete(Path.of(file + ".key"));
        assertThat(LoggedLines.of(DecoyKey.class, start)).isEmpty();
    }

    private Security security(boolean allowsAnonymous) {
        return new Security(
                new SecuritySettings(
                        allowsAnonymous,
                        Set.of(Mechanism.values()),
                        null,
                        file,
                        directory.resolve("audit.jsonl"),
                        1 << 20),
                secret,
                false);
    }

    private void setPassword(String name, String password) {
        String verifier =
                ScramVerifier.of(password, ScramVerifier.MIN_ITERATIONS).text();
        new UsersFile(file)
                .change(rules -> rules.withUser(name, user -> user.withVerifier(verifier)))
                .join();
        if (authenticator != null) authenticator.refresh();
    }
}
