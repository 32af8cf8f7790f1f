package org.larchmq.scram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScramTest {
    // the example of RFC 7677, section 3
    private static final String CLIENT_NONCE = "rOprNGfwEbeRWgbNEkqO", SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    static final String CLIENT_FIRST = "n,,n=user,r=" + CLIENT_NONCE;
    static final String SERVER_FIRST = "r=" + CLIENT_NONCE + SERVER_NONCE + ",s=" + SALT + ",i=4096";
    static final String CLIENT_FINAL =
            "c=biws,r=" + CLIENT_NONCE + SERVER_NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    static final String SERVER_FINAL = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";
    private static final byte[] SALT_BYTES = Base64.getDecoder().decode(SALT);
    private static final ScramVerifier VERIFIER =
            ScramVerifier.ofSaltedPassword(ScramCrypto.saltedPassword("pencil", SALT_BYTES, 4096), SALT_BYTES, 4096);
    private static final SaltedPasswords SALTED_PASSWORDS = new SaltedPasswords();

    static ScramClient client() {
        return new ScramClient("user", "pencil", SALTED_PASSWORDS, CLIENT_NONCE);
    }

    static ScramServer server() {
        return new ScramServer("user", VERIFIER, SERVER_NONCE);
    }

    /** Runs the exchange with one of its four messages replaced. Returns whether both sides accept it. */
    static boolean succeedsWith(int step, String replacement) {
        ScramClient client = client();
        ScramServer server = server();
        try {
            String challenge = server.challenge(step == 0 ? replacement : client.first());
            String proof = client.prove(step == 1 ? replacement : challenge);
            Optional<String> signature = server.finish(step == 2 ? replacement : proof);
            if (signature.isPresent()) client.verify(step == 3 ? replacement : signature.get());
            return signature.isPresent();
        } catch (ScramException refused) {
            return false;
        }
    }

    @Test
    void bothSidesSayWhatTheRfcSays() throws Exception {
        ScramClient client = client();
        ScramServer server = server();
        assertThat(client.first()).isEqualTo(CLIENT_FIRST);
        assertThat(server.challenge(CLIENT_FIRST)).isEqualTo(SERVER_FIRST);
        assertThat(client.prove(SERVER_FIRST)).isEqualTo(CLIENT_FINAL);
        assertThat(server.finish(CLIENT_FINAL)).contains(SERVER_FINAL);
        client.verify(SERVER_FINAL);
    }

    @Test
    void aChangeOfAnyCharacterOfAnyMessageIsRefused() {
        List<String> messages = List.of(CLIENT_FIRST, SERVER_FIRST, CLIENT_FINAL, SERVER_FINAL);
        for (int step = 0; step < messages.size(); step++) {
            assertThat(succeedsWith(step, messages.get(step))).isTrue();
            for (int at = 0; at < messages.get(step).length(); at++) {
                char[] changed = messages.get(step).toCharArray();
                changed[at]++;
                assertThat(succeedsWith(step, new String(changed)))
                        .as("step %d at %d", step, at)
                        .isFalse();
            }
        }
    }

    @Test
    void aRecordedLoginCannotBeReplayed() throws Exception {
        ScramServer fresh = new ScramServer("user", VERIFIER);
        fresh.challenge(CLIENT_FIRST);
        assertThatThrownBy(() -> fresh.finish(CLIENT_FINAL)).hasMessage("the nonce has changed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "4095", "2000001", "99999999999", "-4096", "04096", ""})
    void aClientGivesNoProofForACheapOrEndlessCount(String count) {
        assertThatThrownBy(() -> client().prove(SERVER_FIRST.replace("4096", count)))
                .hasMessageContaining("iteration count");
    }

    @Test
    void aClientRefusesAServerThatAddsNoNonce() {
        assertThatThrownBy(() -> client().prove(SERVER_FIRST.replace(SERVER_NONCE, "")))
                .hasMessageContaining("nonce");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pencil", "pässwörd", "I\u00ADX", "\u2168", "a,b=c"})
    void anotherImplementationLogsIn(String password) throws Exception {
        var other = com.ongres.scram.client.ScramClient.builder()
                .advertisedMechanisms(List.of(ScramVerifier.MECHANISM))
                .username("a,b=c")
                .password(password.toCharArray())
                .build();
        ScramServer server = new ScramServer(
                "a,b=c", ScramVerifier.parse(ScramVerifier.of(password, 4096).text()));
        other.serverFirstMessage(server.challenge(other.clientFirstMessage().toString()));
        other.serverFinalMessage(
                server.finish(other.clientFinalMessage().toString()).orElseThrow());
    }

    @Test
    void aVerifierMatchesItsPasswordOnly() {
        assertThat(VERIFIER.matches("pencil")).isTrue();
        assertThat(VERIFIER.matches("Pencil")).isFalse();
        assertThat(VERIFIER.matches("")).isFalse();
        assertThat(VERIFIER.decoyFor("eve", VERIFIER).matches("pencil")).isFalse();
    }

    @Test
    void theSamePasswordGetsAnotherSaltEveryTime() {
        assertThat(ScramVerifier.of("pencil", 4096).text())
                .isNotEqualTo(ScramVerifier.of("pencil", 4096).text());
    }
}
