package org.larchmq.message;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Identifies a branch of a distributed transaction: an XA Xid by value.
 *
 * <pre>
 * | bytes | field           | meaning                                             |
 * |     4 | formatId        | the transaction manager's; -1 would mean no branch  |
 * |     1 | globalBytes     | 1 to 64                                             |
 * |     n | globalId        | which transaction                                   |
 * |     1 | qualifierBytes  | 0 to 64                                             |
 * |     n | qualifier       | which of its branches                               |
 * </pre>
 *
 * As text: formatId, globalId and qualifier in hexadecimal digits, joined by colons.
 */
public final class BranchId implements Comparable<BranchId> {
    /** Longest globalId and longest qualifier. */
    public static final int MAX_PART_BYTES = 64;

    private static final HexFormat HEX = HexFormat.of();

    private final int formatId;
    private final byte[] globalId;
    private final byte[] qualifier;
    private final int hash; // each request about a branch looks it up in several tables

    /**
     * Makes an id from the parts of an Xid.
     *
     * @throws IllegalArgumentException when a part is too short or too long, or formatId is -1
     */
    public BranchId(int formatId, byte[] globalId, byte[] qualifier) {
        if (formatId == -1)
            throw new IllegalArgumentException("a branch id must not have the formatId -1, which denotes the null XID");
        if (globalId.length < 1 || globalId.length > MAX_PART_BYTES) {
            throw new IllegalArgumentException(
                    "a global transaction id must have 1 to 64 bytes, not " + globalId.length);
        }
        if (qualifier.length > MAX_PART_BYTES) {
            throw new IllegalArgumentException(
                    "a branch qualifier must have at most 64 bytes, not " + qualifier.length);
        }
        this.formatId = formatId;
        this.globalId = globalId.clone();
        this.qualifier = qualifier.clone();
        hash = (31 * Arrays.hashCode(this.globalId) + Arrays.hashCode(this.qualifier)) * 31 + formatId;
    }

    public int formatId() {
        return formatId;
    }

    public byte[] globalId() {
        return globalId.clone();
    }

    public byte[] qualifier() {
        return qualifier.clone();
    }

    public void encode(ByteWriter out) {
        out.putInt(formatId).putByte(globalId.length).putBytes(globalId);
        out.putByte(qualifier.length).putBytes(qualifier);
    }

    /** Reads what {@link #encode} wrote. @throws ProtocolException when the bytes are no branch id */
    public static BranchId decode(ByteReader in) {
        int formatId = in.getInt();
        byte[] globalId = in.getBytes(partBytes(in));
        byte[] qualifier = in.getBytes(partBytes(in));
        try {
            return new BranchId(formatId, globalId, qualifier);
        } catch (IllegalArgumentException e) {
            throw ProtocolException.malformed(e.getMessage());
        }
    }

    private static int partBytes(ByteReader in) {
        int bytes = in.getUnsignedByte();
        if (bytes > MAX_PART_BYTES)
            throw ProtocolException.malformed("a part of a branch id has " + bytes + " bytes, at most 64 are allowed");
        return bytes;
    }

    /** Reads what {@link #toString} wrote. @throws IllegalArgumentException when the text is no branch id */
    public static BranchId parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 3) throw notAnId(text, "it must have three parts joined by colons", null);
        try {
            return new BranchId(Integer.parseInt(parts[0]), HEX.parseHex(parts[1]), HEX.parseHex(parts[2]));
        } catch (IllegalArgumentException e) {
            throw notAnId(text, e.getMessage(), e);
        }
    }

    private static IllegalArgumentException notAnId(String text, String why, Throwable cause) {
        return new IllegalArgumentException("'" + text + "' is not a branch id: " + why, cause);
    }

    /** Orders by the parts. Keeps a hash map fast when a client chooses ids that collide. */
    @Override
    public int compareTo(BranchId other) {
        if (formatId != other.formatId) return Integer.compare(formatId, other.formatId);
        int byGlobalId = Arrays.compareUnsigned(globalId, other.globalId);
        return byGlobalId != 0 ? byGlobalId : Arrays.compareUnsigned(qualifier, other.qualifier);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BranchId that
                && formatId == that.formatId
                && Arrays.equals(globalId, that.globalId)
                && Arrays.equals(qualifier, that.qualifier);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return formatId + ":" + HEX.formatHex(globalId) + ":" + HEX.formatHex(qualifier);
    }
}
