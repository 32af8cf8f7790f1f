/**
 * Answers RocketMQ's administrative requests, with bodies in the shape of its JSON. Requests run on worker threads and block; they
 * reach the connection's event loop and the broker's operations through {@link AdminSession}, where to start reading.
 */
package org.larchmq.protocol.rocketmq.admin;
