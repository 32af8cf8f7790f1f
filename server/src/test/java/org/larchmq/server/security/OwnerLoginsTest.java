package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.larchmq.scram.ScramVerifier;

class OwnerLoginsTest {
    @Test
    void loginsExpireAndAreBounded() {
        AtomicLong now = new AtomicLong();
        var logins = new OwnerLogins(now::get);
        ScramVerifier verifier = ScramVerifier.ofNobody();
        for (int id = 0; id <= OwnerLogins.MAX_LOGINS; id++) logins.admit("" + id, verifier);
        assertThat(logins.verifierOf("$local:0")).isEmpty();
        assertThat(logins.verifierOf("1")).isEmpty();
        assertThat(logins.verifierOf("$local:1")).contains(verifier);
        now.set(OwnerLogins.LIFETIME.toNanos());
        assertThat(logins.verifierOf("$local:1")).isEmpty();
    }
}
