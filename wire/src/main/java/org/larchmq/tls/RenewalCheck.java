package org.larchmq.tls;

import org.jspecify.annotations.NullMarked;

/** Decides whether changed TLS files may replace those in use. */
@NullMarked
@FunctionalInterface
public interface RenewalCheck {
    /** @throws TlsException to keep the files in use */
    void check(Tls candidate) throws TlsException;
}
