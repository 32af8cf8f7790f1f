package org.larchmq.broker.sharding;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * A shard as the metadata records it: name, storeId 8, brokers 4, and three address names per broker.
 *
 * @param storeId identifies the shard's log; clients see {@code new UUID(storeId, 0)}
 * @param brokers its last known addresses
 */
@NullMarked
public record ShardInfo(String name, long storeId, List<BrokerEndpoints> brokers) {
    /** The shard whose log holds the original of the metadata. */
    public static final String MAIN = "main";
    /** The limit for all shards together. */
    public static final int MAX_BROKERS = 64;

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    public ShardInfo {
        brokers = List.copyOf(brokers);
    }

    /** Returns a valid name, and throws {@link IllegalArgumentException} for any other. */
    public static String checkName(String name) {
        if (NAME.matcher(name).matches()) return name;
        throw new IllegalArgumentException(
                "a shard name has 1 to 32 lower-case letters, digits and hyphens, and begins with a letter; '" + name
                        + "' does not");
    }

    /** Reads a name from another broker. */
    public static String decodeName(ByteReader in) {
        String name = in.getShortString();
        if (!NAME.matcher(name).matches()) throw ProtocolException.malformed("a shard name is invalid");
        return name;
    }

    public ByteWriter encode(ByteWriter out) {
        out.putShortString(name).putLong(storeId).putInt(brokers.size());
        brokers.forEach(broker -> broker.encode(out));
        return out;
    }

    public static ShardInfo decode(ByteReader in) {
        String name = decodeName(in);
        long storeId = in.getLong();
        int count = in.getCount(3 * Short.BYTES);
        if (count > MAX_BROKERS) throw ProtocolException.malformed("a shard has " + count + " brokers");
        List<BrokerEndpoints> brokers = new ArrayList<>();
        while (brokers.size() < count) brokers.add(BrokerEndpoints.decode(in));
        return new ShardInfo(name, storeId, brokers);
    }
}
