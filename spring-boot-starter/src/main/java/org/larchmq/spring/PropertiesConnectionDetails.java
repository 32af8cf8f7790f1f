package org.larchmq.spring;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Connection details of an external broker, from the properties. */
@NullMarked
record PropertiesConnectionDetails(LarchProperties properties, ObjectProvider<SslBundles> bundles)
        implements LarchConnectionDetails {
    @Override
    public String getBrokerUrl() {
        String url = properties.brokerUrl();
        if (url != null) return url;
        return getSslBundle() == null ? "tcp://localhost" : "tls://localhost";
    }

    @Override
    public @Nullable String getUser() {
        return properties.user();
    }

    @Override
    public @Nullable String getPassword() {
        return properties.password();
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
        String name = properties.ssl().bundle();
        return name == null || name.isBlank() ? null : bundles.getObject().getBundle(name);
    }
}
