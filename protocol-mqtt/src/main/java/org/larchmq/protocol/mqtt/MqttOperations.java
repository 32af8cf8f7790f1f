package org.larchmq.protocol.mqtt;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.MqttSubscriptions;

/** What an operator can see and change on the leader of main. Any thread. A future fails with a {@code ProtocolException}. */
@NullMarked
public interface MqttOperations {
    /**
     * @param user empty for an anonymous client
     * @param expiresAtMillis 0 while the client is connected, and if the session never expires
     * @param ownSubscriptions those that no other session shares
     */
    record SessionInfo(
            String clientId,
            String user,
            boolean isConnected,
            boolean isPersistent,
            long expiresAtMillis,
            List<String> filters,
            List<MqttSubscriptions.Id> ownSubscriptions,
            int inFlight,
            boolean hasWill) {}

    /** @param expiresAtMillis 0 for never */
    record RetainedInfo(String topic, int qos, int sizeBytes, long expiresAtMillis) {}

    /**
     * The last four count since this broker became the leader.
     *
     * @param oversizedDeliveries messages that exceeded their subscriber's maximum packet size
     */
    record Figures(
            int connectedClients,
            int persistentSessions,
            int retainedMessages,
            long retainedBytes,
            long refusedPublications,
            long oversizedDeliveries,
            long publishedWills,
            long droppedPublications) {}

    /**
     * The subscriptions that belong to no session.
     *
     * @param deleteCommands the command lines for the first few
     */
    record Orphans(int count, List<String> deleteCommands) {}

    /** Lists the sessions, of one user or of all, whose client ids start with a prefix, sorted by client id. */
    CompletableFuture<List<SessionInfo>> sessions(
            Optional<String> user, String prefix, String afterClientId, int limit);

    default CompletableFuture<List<SessionInfo>> sessions(String prefix, String afterClientId, int limit) {
        return sessions(Optional.empty(), prefix, afterClientId, limit);
    }

    /** Disconnects the client, and deletes its session with all queued messages. The result is false if there is none. */
    CompletableFuture<Boolean> deleteSession(String clientId);

    /** Lists the retained messages that match an MQTT topic filter. */
    CompletableFuture<List<RetainedInfo>> retained(String filter, String afterTopic, int limit);

    /** Deletes the retained messages that match an MQTT topic filter, and counts them. */
    CompletableFuture<Integer> deleteRetained(String filter);

    CompletableFuture<Figures> figures();

    CompletableFuture<Orphans> orphans();
}
