package org.larchmq.broker.access;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Says which addresses share a limit: each of IPv4 stands alone, but one subscriber of IPv6 has all addresses of a /64. */
public final class AddressGroup {
    private static final int PREFIX_BYTES = 8;

    private AddressGroup() {}

    /** Returns the first address of the group; null for null. */
    public static InetAddress of(InetAddress address) {
        if (!(address instanceof Inet6Address)) return address;
        byte[] bytes = address.getAddress();
        Arrays.fill(bytes, PREFIX_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new AssertionError("an address of IPv6 has 16 bytes", e);
        }
    }

    /** Names the group of a caller's address, which may have brackets and a zone. Any other text is a group of its own. */
    public static String of(Caller caller) {
        String address = caller.address();
        if (!address.contains(":")) return address;
        String literal = "[" + address.replaceAll("[\\[\\]]|%.*", "") + "]"; // in brackets it is never looked up
        try {
            return of(InetAddress.getByName(literal)).getHostAddress();
        } catch (UnknownHostException e) {
            return address;
        }
    }
}
