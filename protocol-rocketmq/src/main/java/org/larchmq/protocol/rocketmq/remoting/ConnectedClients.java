package org.larchmq.protocol.rocketmq.remoting;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.message.Json;

/** The clients that this broker serves, as their heartbeats describe them. Any thread. */
@NullMarked
final class ConnectedClients {
    private final Map<Object, Client> bySession = new ConcurrentHashMap<>();

    /** Its writer and consumers are confined to the connection's event loop. */
    record Client(
            EdgeConnection connection,
            CommandWriter out,
            ConsumerRequests consumers,
            String id,
            String language,
            int version,
            long heartbeatMillis,
            Set<String> producerGroups,
            Set<String> consumerGroups) {
        String address() {
            return NetUtil.toSocketAddressString(connection.route().client());
        }

        /** Has the fields of both RocketMQ's Connection and its ProducerInfo. */
        Map<String, ?> describe() {
            String address = address();
            return Map.ofEntries(
                    Map.entry("clientId", id),
                    Map.entry("clientAddr", address),
                    Map.entry("remoteIP", address),
                    Map.entry("language", language),
                    Map.entry("version", version),
                    Map.entry("lastUpdateTimestamp", heartbeatMillis));
        }
    }

    void heartbeat(
            Object session,
            EdgeConnection connection,
            CommandWriter out,
            ConsumerRequests consumers,
            Command request,
            Heartbeat heartbeat) {
        var client = new Client(
                connection,
                out,
                consumers,
                heartbeat.clientId(),
                request.language(),
                request.version(),
                System.currentTimeMillis(),
                ConcurrentHashMap.newKeySet(),
                ConcurrentHashMap.newKeySet());
        client.producerGroups.addAll(heartbeat.producerGroups());
        client.consumerGroups.addAll(heartbeat.consumerGroups().keySet());
        bySession.put(session, client);
    }

    void unregister(Object session, Json request) {
        Client client = bySession.get(session);
        if (client == null) return;
        client.producerGroups.remove(request.text("producerGroup"));
        client.consumerGroups.remove(request.text("consumerGroup"));
    }

    void remove(Object session) {
        bySession.remove(session);
    }

    Optional<Client> findConsumer(String group, String clientId) {
        return bySession.values().stream()
                .filter(client -> client.id.equals(clientId) && client.consumerGroups.contains(group))
                .max(Comparator.comparingLong(Client::heartbeatMillis));
    }

    Optional<Client> findMember(String group, GroupMember member) {
        return bySession.values().stream()
                .filter(client -> client.id.equals(member.clientId()) && client.consumerGroups.contains(group))
                .filter(client -> client.address().equals(member.address()))
                .findAny();
    }

    Map<String, List<Object>> producersByGroup() {
        Map<String, List<Object>> groups = new TreeMap<>();
        for (Client client : bySession.values()) {
            for (String group : client.producerGroups)
                groups.computeIfAbsent(group, absent -> new ArrayList<>()).add(client.describe());
        }
        return groups;
    }
}
