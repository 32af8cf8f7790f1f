package org.larchmq.jms.internal.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressMapTest {
    @Test
    void anAddressIsReplacedOnceAndOthersStay() {
        LarchUri uri = LarchUri.parse("failover:(tcp://a:1)?addressMap=a:1=[::1]:2,[::1]:2=c:3");
        AddressMap map = AddressMap.parse(uri.options().text(Option.ADDRESS_MAP));

        assertThat(map.apply(new LarchUri.Address("a", 1))).hasToString("[::1]:2");
        assertThat(map.apply(new LarchUri.Address("::1", 2))).hasToString("c:3");
        assertThat(map.apply(new LarchUri.Address("a", 2))).hasToString("a:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1", "a=b", "a:1=b:0", "a:1=b:2,", "a:1=b:2=c:3", "a:1=b:2,a:1=c:3"})
    void anInvalidMapIsRefusedWhenItIsSet(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientOptions.DEFAULTS.with(Option.ADDRESS_MAP, text))
                .withMessageContainingAll("addressMap", "HOST:PORT=HOST:PORT");
    }
}
