/**
 * RocketMQ 5's {@code apache.rocketmq.v2.MessagingService}, directly on HTTP/2. Field numbers are those of its {@code
 * service.proto} and {@code definition.proto}.
 *
 * <p>Confined to the connection's event loop. Start reading at {@link org.larchmq.protocol.rocketmq.grpc.MessagingService}.
 */
package org.larchmq.protocol.rocketmq.grpc;
