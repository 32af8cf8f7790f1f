package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.larchmq.server.security.InitialUser.PASSWORD;
import static org.larchmq.server.security.InitialUser.PASSWORD_FILE;
import static org.larchmq.server.security.InitialUser.USER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.message.DestinationKind;
import org.larchmq.scram.ScramVerifier;

class InitialUserTest {
    @TempDir
    private Path directory;

    private Path users() {
        return directory.resolve("data/users.yaml");
    }

    @Test
    void theUserAdministersAndSendsFromAnotherMachine() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "two words\r\n");

        InitialUser.create(users(), Map.of(USER, "shop", PASSWORD_FILE, secret.toString()));

        AccessRules rules = new UsersFile(users()).rules();
        assertThat(ScramVerifier.parse(rules.user("shop").verifier()).matches("two words"))
                .isTrue();
        assertThat(rules.consoleRole("shop")).isEqualTo(ConsoleRole.ADMIN);
        assertThat(rules.allows(new Caller("shop", "", "tcp", false), Permission.SEND, DestinationKind.QUEUE, "a.b"))
                .isTrue();
    }

    @Test
    void aRestartLeavesExistingUsersUnchanged() throws IOException {
        InitialUser.create(users(), Map.of(USER, "shop", PASSWORD, "first"));
        String before = Files.readString(users());

        InitialUser.create(users(), Map.of(USER, "shop", PASSWORD, "second"));

        assertThat(users()).hasContent(before);
    }

    @Test
    void incompleteVariablesAreRefusedWithoutShowingThePassword() throws IOException {
        String empty = Files.createFile(directory.resolve("empty")).toString();
        for (Map<String, String> environment : List.of(
                Map.of(USER, "shop"),
                Map.of(PASSWORD, "hidden"),
                Map.of(USER, "shop", PASSWORD, "hidden", PASSWORD_FILE, empty),
                Map.of(USER, "shop", PASSWORD_FILE, empty),
                Map.of(USER, "shop", PASSWORD_FILE, "hidden"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> InitialUser.create(users(), environment))
                    .withMessageContaining(PASSWORD_FILE)
                    .withMessageNotContaining("hidden");
        }
        assertThat(users()).doesNotExist();
    }
}
