package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.jms.LarchConnectionFactory;

/** Client ids that name a user cannot be taken by another, whatever permissions that one has. */
class OwnClientIdsTest {
    private static final String ID = "user://shop/billing";

    private SecuredBroker server;

    @BeforeEach
    void start(@TempDir Path directory) throws BrokerStartException {
        server = new SecuredBroker(directory, TlsSettings.NONE, Mechanism.SCRAM_SHA_256);
        server.addUser("shop", "all", "#");
        server.addUser("eve", "all", "#");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static Connection connect(String uri, String user) throws JMSException {
        return new LarchConnectionFactory(uri).createConnection(user, SecuredBroker.PASSWORD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s?clientId=%s", "failover:(%s)?clientId=%s"})
    void onlyItsUserLogsInWithIt(String form) throws JMSException {
        String uri = form.formatted(server.uri(), ID);
        assertThatThrownBy(() -> connect(uri, "eve").close())
                .isInstanceOf(InvalidClientIDException.class)
                .hasMessageContaining(
                        "user 'eve' may not use the client id '" + ID + "', which belongs to user 'shop'");
        try (Connection shop = connect(uri, "shop")) {
            assertThat(shop.getClientID()).isEqualTo(ID);
        }
    }

    @Test
    void onlyItsUserSetsIt() throws JMSException {
        try (Connection eve = connect(server.uri(), "eve");
                Connection shop = connect(server.uri(), "shop")) {
            assertThatThrownBy(() -> eve.setClientID(ID)).isInstanceOf(InvalidClientIDException.class);
            shop.setClientID(ID);
            eve.setClientID("shop/billing");
        }
        assertThat(server.security.audit().newest("client-id", "", 10).lines())
                .singleElement()
                .asString()
                .contains("\"eve\"", ID, "refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"user://shop/eu/billing", "user://shopping/billing", "user://eve", "user:///billing"})
    void aNameThatOnlyBeginsAlikeIsAnothers(String id) throws JMSException {
        try (Connection shop = connect(server.uri(), "shop")) {
            assertThatThrownBy(() -> shop.setClientID(id)).isInstanceOf(InvalidClientIDException.class);
        }
    }
}
