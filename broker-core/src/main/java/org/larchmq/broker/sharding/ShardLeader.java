package org.larchmq.broker.sharding;

import org.jspecify.annotations.NullMarked;

/** The broker that is believed to lead a shard. */
@NullMarked
public record ShardLeader(int epoch, BrokerEndpoints broker) {}
