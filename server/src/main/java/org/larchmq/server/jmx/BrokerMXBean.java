package org.larchmq.server.jmx;

import java.util.Map;

/** The figures of a broker. Those of messages are 0 while it serves no clients. */
public interface BrokerMXBean {
    String getSummary();

    String getPhase();

    int getConnections();

    /** Status by the name of the check. */
    Map<String, String> getChecks();

    long getMessagesIn();

    long getMessagesOut();

    long getUnsettledMessages();

    long getDeadLetters();

    long getOldestMessageSeconds();

    /**
     * Calls an operation that a viewer may call and that changes nothing.
     *
     * @param operation such as "destination list"
     * @param arguments a JSON object
     * @return the answer as JSON
     */
    String query(String operation, String arguments);
}
