package org.larchmq.protocol.connection;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.protocol.net.ConnectionMemory;
import org.larchmq.protocol.session.MemoryAccount;

class MemoryAccountTest {
    private final ConnectionMemory memory = new ConnectionMemory(800_000);

    @Test
    void aRefusalNamesTheBudgetThatAppliesToTheUser() {
        var permitted = new MemoryAccount(memory, () -> true);
        var unpermitted = new MemoryAccount(memory, () -> false);
        long whole = permitted.limitBytes();

        assertThatThrownBy(() -> unpermitted.reserve(whole / 2 + 1))
                .hasMessageContainingAll(whole / 2 + " bytes", "without permissions");
        assertThatThrownBy(() -> permitted.reserve(whole + 1)).hasMessageContaining(whole + " bytes");
    }
}
