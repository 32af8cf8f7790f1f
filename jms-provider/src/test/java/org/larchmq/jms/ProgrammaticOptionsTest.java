package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ObjectOutputStream;
import java.io.OutputStream;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;

class ProgrammaticOptionsTest {
    @Test
    void enablingFailoverKeepsTheOptions() {
        var factory = new LarchConnectionFactory("tcp://broker:1234?prefetch=5");
        assertThat(factory.isFailover()).isFalse();
        factory.enableFailover();
        assertThat(factory.getUri()).isEqualTo("failover:(tcp://broker:1234)?prefetch=5");
    }

    @Test
    void socketFactoryIsNeverDroppedSilently() throws Exception {
        var sockets = (SSLSocketFactory) SSLSocketFactory.getDefault();
        var factory = new LarchXAConnectionFactory("tcp://broker:1234");
        factory.enableTls(sockets);
        factory.setPrefetch(5);
        assertThat(factory.isTls()).isTrue();
        assertThat(factory.uriFor("shop", "").options().newTlsSource().socketFactory())
                .isSameAs(sockets);
        assertThatThrownBy(factory::getReference).hasMessageContaining("SSLSocketFactory");
        assertThatThrownBy(() -> new ObjectOutputStream(OutputStream.nullOutputStream()).writeObject(factory))
                .hasMessageContaining("SSLSocketFactory");
    }
}
