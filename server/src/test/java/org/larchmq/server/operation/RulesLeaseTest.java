package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.Caller;
import org.larchmq.server.operation.RulesLease.Agreement;

class RulesLeaseTest {
    private static final Caller ANN = new Caller("ann", "192.0.2.1", "http", false);

    private Agreement agreement = Agreement.UNKNOWN;
    private long nanos;
    private final RulesLease lease = new RulesLease(user -> agreement, () -> nanos);

    @Test
    void usersAreTrustedForFiveMinutesAfterTheLeaderIsLostAndAgainWhenThereIsOne() {
        agreement = Agreement.ON_ALL_USERS;
        lease.renew();
        agreement = Agreement.UNKNOWN;
        nanos += RulesLease.LIFE.toNanos() - 1;
        lease.check(ANN);
        nanos++;
        assertThatThrownBy(() -> lease.check(ANN)).hasMessageContaining("may be out of date");
        agreement = Agreement.ON_ALL_USERS;
        lease.check(ANN);
    }

    @Test
    void aBrokerThatHasHadNoLeaderSinceItsStartTrustsOnlyTheOwnerOfItsData() {
        assertThatThrownBy(() -> lease.check(ANN)).hasMessageContaining("--data");
        lease.check(new Caller(Caller.OWNER, "", "http", false));
    }

    @Test
    void aLeaderWithOtherUsersRenewsNothing() {
        agreement = Agreement.ON_THIS_USER;
        lease.renew();
        lease.check(ANN);
        agreement = Agreement.UNKNOWN;
        assertThatThrownBy(() -> lease.check(ANN)).hasMessageContaining("may be out of date");
    }

    @Test
    void theWordOfTheLeaderCountsMoreThanTheLease() {
        agreement = Agreement.ON_ALL_USERS;
        lease.renew();
        agreement = Agreement.NONE;
        assertThatThrownBy(() -> lease.check(ANN)).hasMessageContaining("has not caught up");
    }
}
