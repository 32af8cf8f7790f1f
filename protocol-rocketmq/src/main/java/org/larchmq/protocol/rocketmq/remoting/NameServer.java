package org.larchmq.protocol.rocketmq.remoting;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Topics;

/** Describes a cluster of one broker, which has every topic, at the address that the client can reach. */
@NullMarked
record NameServer(String address, int queues) {
    private static final int READ_WRITE = 6;
    private static final String MASTER_ID = "0";

    static NameServer of(RocketMqSettings settings, InetSocketAddress dialled) {
        String address = settings.advertise();
        if (address.isEmpty())
            address = NetUtil.toSocketAddressString(dialled.getAddress().getHostAddress(), dialled.getPort());
        else if (!address.matches(".*:\\d+")) address += ":" + dialled.getPort();
        return new NameServer(address, settings.queues());
    }

    Map<String, ?> route(String topic) {
        int count = topic.startsWith(Topics.RETRY) ? 1 : queues;
        return Map.of(
                "brokerDatas",
                List.of(broker()),
                "filterServerTable",
                Map.of(),
                "queueDatas",
                List.of(Map.of(
                        "brokerName",
                        RocketMqSettings.BROKER_NAME,
                        "perm",
                        READ_WRITE,
                        "readQueueNums",
                        count,
                        "writeQueueNums",
                        count,
                        "topicSysFlag",
                        0)));
    }

    Map<String, ?> cluster() {
        return Map.of(
                "brokerAddrTable",
                Map.of(RocketMqSettings.BROKER_NAME, broker()),
                "clusterAddrTable",
                Map.of(RocketMqSettings.CLUSTER_NAME, List.of(RocketMqSettings.BROKER_NAME)));
    }

    private Map<String, ?> broker() {
        return Map.of(
                "cluster",
                RocketMqSettings.CLUSTER_NAME,
                "brokerName",
                RocketMqSettings.BROKER_NAME,
                "brokerAddrs",
                Map.of(MASTER_ID, address));
    }
}
