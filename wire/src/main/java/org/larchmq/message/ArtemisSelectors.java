package org.larchmq.message;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Translates or refuses the identifiers that Artemis adds to selectors, which would otherwise be absent properties. */
@NullMarked
public final class ArtemisSelectors {
    /** A string literal or an identifier. An escaped quote reads as two adjacent literals. */
    private static final Pattern TOKEN = Pattern.compile("'[^']*+'?|\\p{javaJavaIdentifierPart}++");

    private static final Map<String, String> EQUIVALENTS =
            Map.of("AMQPriority", "JMSPriority", "AMQTimestamp", "JMSTimestamp", "AMQGroupID", "JMSXGroupID");
    private static final Map<String, String> REMEDIES = Map.of(
            "AMQDurable", "use JMSDeliveryMode, which is 'PERSISTENT' or 'NON_PERSISTENT'",
            "AMQUserID", "use JMSMessageID, where a string id without 'ID:' reads 'ID:AMQP_NO_PREFIX:' and the id",
            "AMQAddress", "in a wildcard subscription, use " + DeliveryProperties.ORIGIN,
            "AMQExpiration", "send the expiration as an application property",
            "AMQSize", "send the size as an application property");

    private ArtemisSelectors() {}

    public static boolean hasArtemisIdentifier(String selector) {
        return TOKEN.matcher(selector)
                .results()
                .anyMatch(match -> EQUIVALENTS.containsKey(match.group()) || REMEDIES.containsKey(match.group()));
    }

    /** @throws ProtocolException INVALID_SELECTOR */
    public static String translate(String selector) {
        return TOKEN.matcher(selector).replaceAll(match -> {
            String token = match.group();
            if (REMEDIES.containsKey(token))
                throw new ProtocolException(
                        ErrorCode.INVALID_SELECTOR,
                        "Artemis's selector identifier " + token + " is not supported; " + REMEDIES.get(token));
            return Matcher.quoteReplacement(EQUIVALENTS.getOrDefault(token, token));
        });
    }
}
