package org.larchmq.spring;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/** Where and how to connect. A bean of this type replaces the connection properties and the embedded broker. */
@NullMarked
public interface LarchConnectionDetails extends ConnectionDetails {
    String getBrokerUrl();

    /** Null to use the user in the URL, if any. */
    default @Nullable String getUser() {
        return null;
    }

    /** Null to use the password in the URL, if any. */
    default @Nullable String getPassword() {
        return null;
    }

    /** Null to use the TLS options in the URL. Called for each connection attempt. */
    default @Nullable SslBundle getSslBundle() {
        return null;
    }
}
