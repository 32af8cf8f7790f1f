package org.larchmq.cluster.link;

import io.netty.util.NetUtil;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.larchmq.tls.PeerCheck;

/**
 * Tells the certificates of brokers from those of clients, which the same authority may have signed.
 *
 * @param members host names and addresses, of which a certificate needs one; {@code *.} stands for one label. When there are
 *                none, a certificate needs exactly the names of this broker's own
 */
record MemberNames(List<String> members) implements PeerCheck {
    private static final int DNS_NAME = 2, IP_ADDRESS = 7;

    @Override
    public void check(X509Certificate own, X509Certificate peer) throws CertificateException {
        Set<String> names = namesOf(peer);
        boolean isMember = members.isEmpty()
                ? !names.isEmpty() && names.equals(namesOf(own))
                : members.stream().anyMatch(member -> has(names, member));
        if (isMember) return;
        throw new CertificateException("its certificate is for " + names + ", not for "
                + (members.isEmpty() ? namesOf(own) : "one of " + members));
    }

    /** Whether the names of a certificate include a host, or one that a pattern stands for. */
    static boolean has(Set<String> names, String member) {
        String wanted = normalized(member);
        return names.stream().anyMatch(name -> covers(wanted, name) || covers(name, wanted));
    }

    private static boolean covers(String pattern, String name) {
        if (pattern.equals(name)) return true;
        int dot = name.indexOf('.');
        return dot > 0 && !NetUtil.isValidIpV4Address(name) && pattern.equals("*" + name.substring(dot));
    }

    /** Returns the host names and addresses among the subject's alternative names. */
    static Set<String> namesOf(X509Certificate certificate) throws CertificateParsingException {
        Set<String> names = new TreeSet<>();
        var alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives == null) return names;
        for (List<?> name : alternatives) {
            int type = (Integer) name.get(0);
            if (type == DNS_NAME || type == IP_ADDRESS) names.add(normalized((String) name.get(1)));
        }
        return names;
    }

    private static String normalized(String name) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(name);
        return address == null ? name.toLowerCase(Locale.ROOT) : NetUtil.bytesToIpAddress(address);
    }
}
