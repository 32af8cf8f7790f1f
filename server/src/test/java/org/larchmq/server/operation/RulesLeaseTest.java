package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.Caller;

class RulesLeaseTest {
    private static final Caller ANN = new Caller("ann", "192.0.2.1", "http", false);

    private boolean hasLeader;
    private long nanos;
    private final RulesLease lease = new RulesLease(() -> hasLeader, () -> nanos);

    @Test
    void usersAreTrustedForFiveMinutesAfterTheLeaderIsLostAndAgainWhenThereIsOne() {
        hasLeader = true;
        lease.renew();
        hasLeader = false;
        nanos += RulesLease.LIFE.toNanos() - 1;
        lease.check(ANN);
        nanos++;
        assertThatThrownBy(() -> lease.check(ANN)).hasMessageContaining("may be out of date");
        hasLeader = true;
        lease.check(ANN);
    }

    @Test
    void aBrokerThatHasHadNoLeaderSinceItsStartTrustsOnlyTheOwnerOfItsData() {
        assertThatThrownBy(() -> lease.check(ANN)).hasMessageContaining("--data");
        lease.check(new Caller(Caller.OWNER, "", "http", false));
    }
}
