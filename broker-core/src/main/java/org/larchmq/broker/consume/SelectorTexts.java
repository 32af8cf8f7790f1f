package org.larchmq.broker.consume;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.SelectorSyntaxException;
import org.larchmq.broker.selector.Selectors;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * How long the selectors of all open consumers and browsers are together: what they take of the heap grows with that. Shard
 * thread only.
 */
public final class SelectorTexts {
    /** Characters of the selectors of one session. */
    public static final long LIMIT_OF_A_SESSION = 2_000_000;
    /** Characters of the selectors of all sessions. */
    public static final long LIMIT_OF_ALL = 20_000_000;

    private long all;

    /** The selectors of one session. */
    final class Share {
        private final Map<Integer, Integer> chars = new HashMap<>(0);
        private long sum;

        /** @throws ProtocolException LIMIT_REACHED when another selector of this length is too much */
        void check(int more) {
            if (sum + more > LIMIT_OF_A_SESSION) {
                throw new ProtocolException(
                        ErrorCode.LIMIT_REACHED,
                        "the selectors of this connection's consumers have " + sum + " characters, of at most "
                                + LIMIT_OF_A_SESSION
                                + "; close consumers that are not needed, or use shorter selectors");
            }
            if (all + more > LIMIT_OF_ALL) {
                throw new ProtocolException(
                        ErrorCode.LIMIT_REACHED,
                        "the selectors of all consumers of the broker have " + all + " characters, of at most "
                                + LIMIT_OF_ALL + "; close consumers that are not needed, or use shorter selectors");
            }
        }

        /** Parses a selector if there is room for its text; null for a blank text. */
        Selector parse(String text, Selectors selectors) {
            if (text.isBlank()) return null;
            check(text.length());
            try {
                return selectors.parse(text);
            } catch (SelectorSyntaxException e) {
                throw new ProtocolException(ErrorCode.INVALID_SELECTOR, e.getMessage());
            }
        }

        /** A new consumer or browser has a selector. */
        void add(int consumerId, int length) {
            chars.put(consumerId, length);
            sum += length;
            all += length;
        }

        /** A consumer or browser is closed. */
        void remove(int consumerId) {
            Integer length = chars.remove(consumerId);
            if (length == null) return;
            sum -= length;
            all -= length;
        }

        /** The session is over. */
        void removeAll() {
            all -= sum;
            sum = 0;
            chars.clear();
        }
    }

    /** Characters of the selectors of all sessions. */
    public long all() {
        return all;
    }
}
