package org.larchmq.protocol.rocketmq.remoting;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The administrative requests, with their request codes. */
@NullMarked
enum AdminCode {
    TOPIC_LIST(206),
    CLUSTER_TOPICS(224),
    SYSTEM_TOPICS(304),
    BROKER_SYSTEM_TOPICS(305),
    TOPIC_STATISTICS(202),
    TOPIC_CONFIGURATION(351),
    TOPIC_CONFIGURATIONS(21),
    TOPIC_GROUPS(300),
    TOPIC_UPDATE(RequestCode.CREATE_TOPIC),
    TOPIC_DELETE(215),
    ROUTE_DELETE(216),
    KEY_VALUE_DELETE(102),
    GROUP_CONFIGURATION(352),
    GROUP_CONFIGURATIONS(201),
    GROUP_TOPICS(343),
    GROUP_CONNECTIONS(203),
    GROUP_PROGRESS(208),
    GROUP_UPDATE(200),
    GROUP_DELETE(207),
    GROUP_RESET(222),
    GROUP_MODE(401),
    CONSUMER_STATUS(307),
    PRODUCER_CONNECTIONS(204),
    PRODUCER_LIST(328),
    MESSAGE_QUERY(12),
    MESSAGE_VIEW(33),
    BROKER_PROGRESS(317),
    BROKER_CONFIGURATION(26),
    BROKER_STATUS(28),
    BROKER_STATISTIC(315);

    private static final Map<Integer, AdminCode> BY_NUMBER =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(AdminCode::number, code -> code));

    private final int number;

    AdminCode(int number) {
        this.number = number;
    }

    static @Nullable AdminCode of(int number) {
        return BY_NUMBER.get(number);
    }

    int number() {
        return number;
    }

    /** Its name in the audit log. */
    String action() {
        return name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    /** Whether it changes something or reveals messages. Of the others, only a missing permission is audited. */
    boolean isAudited() {
        return switch (this) {
            case TOPIC_UPDATE, TOPIC_DELETE, GROUP_UPDATE, GROUP_DELETE, GROUP_RESET, GROUP_MODE -> true;
            case MESSAGE_QUERY, MESSAGE_VIEW -> true;
            default -> false;
        };
    }
}
