package org.larchmq.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.junit.jupiter.api.Test;

/** Connections from addresses that the test's machine does not have. */
class CrowdedNetworkTest {
    private final List<String> closed = new ArrayList<>();

    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private Connection from(String address) {
        EndPoint end = fake(EndPoint.class, (self, method, arguments) -> {
            if (!method.getName().equals("close")) return new InetSocketAddress(address, 1);
            closed.add(address);
            return null;
        });
        return fake(Connection.class, (self, method, arguments) -> {
            if (method.getName().equals("hashCode")) return System.identityHashCode(self);
            if (method.getName().equals("equals")) return self == arguments[0];
            return end;
        });
    }

    @Test
    void anIpv6NetworkThatTakesAllConnectionsLosesItsOwn() {
        Crowd crowd = new Crowd(3);
        crowd.onOpened(from("2001:db8:0:1::1"));
        for (int i = 1; i <= 4; i++) crowd.onOpened(from("2001:db8::" + i));
        assertThat(closed).containsExactly("2001:db8::1", "2001:db8::2");
    }
}
