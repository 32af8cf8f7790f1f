package org.larchmq.jms.internal.receive;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CreditTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 50_000})
    void outstandingCreditConvergesOnTheShareWithoutStalling(int messageBytes) {
        int messages = 90;
        long bytes = 90_000;
        Credit credit = new Credit(messages, (int) bytes);
        credit.setGranted();
        for (int shares : new int[] {3, 9, 1}) {
            credit.divide(shares);
            for (int i = 0; i < 500; i++) {
                assertThat(Math.min(messages, bytes)).as("the broker may send").isPositive();
                messages--;
                bytes -= messageBytes;
                credit.consumed(messageBytes);
                if (!credit.isDue(true)) continue;
                messages += credit.dueMessages();
                bytes += credit.dueBytes();
                credit.returned();
            }
            assertThat(messages + credit.dueMessages()).isEqualTo(90 / shares);
        }
    }
}
