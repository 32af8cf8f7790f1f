package org.larchmq.server.cli;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.ReplicaStatus;

/** Resolves the HOST:PORT or id prefix that an operator typed. After a lost disk, two replicas share an address. */
@NullMarked
final class ReplicaLookup {
    private ReplicaLookup() {}

    static List<ReplicaStatus> matching(ClusterStatus status, String name) {
        boolean isId = name.matches("[0-9a-f]{4,16}");
        return status.brokers().stream()
                .filter(broker ->
                        isId ? broker.id().startsWith(name) : broker.address().equals(name))
                .toList();
    }

    /** @throws CommandException unless exactly one replica matches */
    static ReplicaStatus one(ClusterStatus status, String name) {
        return one(matching(status, name), name);
    }

    static ReplicaStatus one(List<ReplicaStatus> found, String name) {
        if (found.size() == 1) return found.get(0);
        if (found.isEmpty()) {
            throw new CommandException(
                    ExitCodes.NOT_FOUND,
                    "the cluster has no broker " + name
                            + "; it may have been removed already. Remedy: use an address or id"
                            + " from 'larchmq cluster nodes', not a client address");
        }
        String candidates = found.stream()
                .map(broker -> "%s (%s, %s)"
                        .formatted(
                                broker.id(),
                                broker.role().wireValue(),
                                broker.state().label()))
                .collect(Collectors.joining(" and "));
        throw new CommandException(
                ExitCodes.USAGE,
                name + " matches " + found.size() + " replicas: " + candidates + ". Remedy: give the id");
    }
}
