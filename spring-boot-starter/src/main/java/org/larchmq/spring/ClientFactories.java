package org.larchmq.spring;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.message.Trail;
import org.springframework.util.StringUtils;

/** Creates client connection factories from the connection details. */
@NullMarked
final class ClientFactories {
    /**
     * About three seconds. Listener containers connect while the application starts and retry on their own, so the client's
     * default wait of five minutes would only block startup and shutdown.
     */
    private static final int STARTUP_ATTEMPTS = 5;

    /** The limit of the client option. A longer name must not stop the application. */
    private static final int MAX_NAME_LENGTH = 100;

    private final LarchConnectionDetails details;
    private final String applicationName;
    private final boolean failover;
    private final LarchProperties.Token token;
    private final @Nullable LarchTokenSupplier tokenSupplier;

    ClientFactories(
            LarchConnectionDetails details,
            LarchProperties properties,
            @Nullable LarchTokenSupplier tokenSupplier,
            String applicationName) {
        this.applicationName = Trail.cut(applicationName, MAX_NAME_LENGTH);
        this.details = details;
        this.failover = properties.failover();
        this.token = properties.token();
        this.tokenSupplier = tokenSupplier;
    }

    LarchConnectionFactory create() {
        return configure(new LarchConnectionFactory(details.getBrokerUrl()));
    }

    LarchXAConnectionFactory createXa() {
        return configure(new LarchXAConnectionFactory(details.getBrokerUrl()));
    }

    /** For the starter's own connections, which must not take the application's client id. */
    LarchConnectionFactory createInternal() {
        LarchConnectionFactory factory = create();
        factory.setClientId("");
        return factory;
    }

    private <F extends LarchConnectionFactory> F configure(F factory) {
        if (StringUtils.hasLength(details.getUser())) factory.setUser(details.getUser());
        if (StringUtils.hasLength(details.getPassword())) factory.setPassword(details.getPassword());
        if (factory.getApplicationName().isEmpty() && !applicationName.isEmpty())
            factory.setApplicationName(applicationName);
        if (takesTokens()) configureTokens(factory);
        if (details.getSslBundle() != null) {
            factory.enableTls(new BundleSocketFactory(() -> Objects.requireNonNull(details.getSslBundle())));
        }
        if (failover) {
            factory.enableFailover();
            // A URL that only retries at startup implies maxReconnectAttempts=0, which would cancel failover.
            if (!details.getBrokerUrl().matches("(?i).*[?&;.](max)?reconnectAttempts=.*"))
                factory.setMaxReconnectAttempts(new LarchConnectionFactory().getMaxReconnectAttempts());
        }
        // getUri() lists only the options that were set, under their canonical names
        if (factory.isFailover() && !factory.getUri().contains("startupMaxReconnectAttempts="))
            factory.setStartupMaxReconnectAttempts(STARTUP_ATTEMPTS);
        return factory;
    }

    /** An embedded broker needs no login, and a bean with connection details may bring its own. */
    private boolean takesTokens() {
        if (details instanceof PropertiesConnectionDetails) return true;
        return !(details instanceof EmbeddedBroker) && !StringUtils.hasLength(details.getUser());
    }

    private void configureTokens(LarchConnectionFactory factory) {
        factory.setTokenSupplier(tokenSupplier);
        if (StringUtils.hasLength(token.file())) factory.setTokenFile(token.file());
        if (StringUtils.hasLength(token.endpoint())) factory.setTokenEndpoint(token.endpoint());
        if (StringUtils.hasLength(token.clientId())) factory.setTokenClientId(token.clientId());
        if (StringUtils.hasLength(token.clientSecretFile())) factory.setTokenClientSecretFile(token.clientSecretFile());
        if (StringUtils.hasLength(token.scope())) factory.setTokenScope(token.scope());
        if (StringUtils.hasLength(token.audience())) factory.setTokenAudience(token.audience());
        if (StringUtils.hasLength(token.resource())) factory.setTokenResource(token.resource());
        if (StringUtils.hasLength(token.trust())) factory.setTokenTrust(token.trust());
    }
}
