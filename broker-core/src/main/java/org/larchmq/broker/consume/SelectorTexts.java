package org.larchmq.broker.consume;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.SelectorSyntaxException;
import org.larchmq.broker.selector.Selectors;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Bounds the length of the selectors of all consumers and browsers, because the heap that they take grows with it. A closed
 * consumer counts until its messages are settled. Each session without a user counts as a user of its own. Shard thread only.
 */
public final class SelectorTexts {
    /** Characters of the selectors of one session. */
    public static final long LIMIT_OF_A_SESSION = 2_000_000;
    /** Characters of the selectors of all sessions. */
    public static final long LIMIT_OF_ALL = 20_000_000;

    private static final long LIMIT_OF_A_USER = LIMIT_OF_ALL / 2;
    /** The last characters are kept for users who have at most {@link #MODEST_CHARS}. */
    private static final long RESERVE_CHARS = LIMIT_OF_ALL / 10;

    private static final long MODEST_CHARS = 100_000;

    private final Map<String, Long> ofUsers = new HashMap<>();
    private long all;

    /** The selectors of one session. */
    final class Share {
        private final Map<Integer, Integer> chars = new HashMap<>(0);
        private final String user;
        private long sum;

        /** @param user empty for none */
        Share(String user) {
            this.user = user;
        }

        /** @throws ProtocolException LIMIT_REACHED when another selector of this length is too much */
        void check(int more) {
            if (sum + more > LIMIT_OF_A_SESSION)
                throw tooMuch("this connection's consumers", sum, LIMIT_OF_A_SESSION, "");
            long ofUser = user.isEmpty() ? sum : ofUsers.getOrDefault(user, 0L);
            if (ofUser + more > LIMIT_OF_A_USER) throw tooMuch("user '" + user + "'", ofUser, LIMIT_OF_A_USER, "");
            boolean isModest = ofUser + more <= MODEST_CHARS;
            long limit = isModest ? LIMIT_OF_ALL : LIMIT_OF_ALL - RESERVE_CHARS;
            if (all + more <= limit) return;
            String condition = isModest ? "" : " for a user who needs more than " + MODEST_CHARS;
            throw tooMuch("all consumers of the broker", all, limit, condition);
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
            count(length);
        }

        /** A consumer or browser is gone. */
        void remove(int consumerId) {
            Integer length = chars.remove(consumerId);
            if (length != null) count(-length);
        }

        /** The session is over. */
        void removeAll() {
            count(-sum);
            chars.clear();
        }

        private void count(long more) {
            sum += more;
            all += more;
            if (ofUsers.merge(user, more, Long::sum) == 0) ofUsers.remove(user);
        }
    }

    private static ProtocolException tooMuch(String whose, long chars, long limit, String condition) {
        return new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the selectors of " + whose + " have " + chars + " characters, of at most " + limit + condition
                        + "; close consumers that are not needed and settle their messages, or use shorter selectors");
    }

    /** Characters of the selectors of all sessions. */
    public long all() {
        return all;
    }
}
