package org.larchmq.jms.internal.session;

import jakarta.jms.ConnectionMetaData;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.larchmq.jms.internal.link.Version;

/** Names the provider, its version, and the version of the specification that it implements. */
final class LarchMetaData implements ConnectionMetaData {
    /** The javax variant of the client is generated from this source. */
    private static final boolean IS_JAVAX = ConnectionMetaData.class.getName().startsWith("javax.");

    @Override
    public String getJMSVersion() {
        return getJMSMajorVersion() + "." + getJMSMinorVersion();
    }

    @Override
    public int getJMSMajorVersion() {
        return IS_JAVAX ? 2 : 3;
    }

    @Override
    public int getJMSMinorVersion() {
        return IS_JAVAX ? 0 : 1;
    }

    @Override
    public String getJMSProviderName() {
        return "LarchMQ";
    }

    @Override
    public String getProviderVersion() {
        return Version.TEXT;
    }

    @Override
    public int getProviderMajorVersion() {
        return Version.MAJOR;
    }

    @Override
    public int getProviderMinorVersion() {
        return Version.MINOR;
    }

    @Override
    public Enumeration<?> getJMSXPropertyNames() {
        return Collections.enumeration(List.of("JMSXGroupID", "JMSXGroupSeq", "JMSXDeliveryCount"));
    }
}
