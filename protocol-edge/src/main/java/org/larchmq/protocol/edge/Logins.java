package org.larchmq.protocol.edge;

import org.larchmq.broker.access.WrongPasswords;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;

/**
 * What the logins of all connections share.
 *
 * @param isNetworkTrusted whether the broker was told to let anybody in from anywhere
 */
public record Logins(Authenticator authenticator, boolean isNetworkTrusted, WrongPasswords wrongPasswords) {
    public static Logins of(BrokerSettings settings) {
        Authenticator authenticator = settings.authenticator();
        return new Logins(
                authenticator, settings.tls().insecure() && authenticator.letsAnyoneIn(), new WrongPasswords());
    }
}
