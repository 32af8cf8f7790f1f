package org.larchmq.ra.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.resource.ResourceException;
import jakarta.resource.spi.LocalTransactionException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;

/** A branch keeps its connection open until it is committed or rolled back, also when its end has failed. */
class LocalBranchTest {
    private final List<String> calls = new ArrayList<>();

    private LocalBranch begunWhoseEndFails(int errorCode) throws ResourceException {
        InvocationHandler handler = (proxy, method, arguments) -> {
            calls.add(method.getName());
            if (method.getName().equals("end")) throw new XAException(errorCode);
            return null;
        };
        Class<?>[] types = {XAResource.class};
        XAResource resource = (XAResource) Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
        LocalBranch local = new LocalBranch(resource);
        local.begin();
        return local;
    }

    @Test
    void aCommitWhoseEndFailsRollsBack() throws ResourceException {
        LocalBranch local = begunWhoseEndFails(XAException.XA_RBTIMEOUT);
        assertThatThrownBy(local::commit)
                .isInstanceOf(LocalTransactionException.class)
                .hasMessageContaining("XA error " + XAException.XA_RBTIMEOUT);
        assertThat(calls).containsExactly("start", "end", "rollback");
    }

    @Test
    void aRollbackWhoseEndFailsStillRollsBack() throws ResourceException {
        LocalBranch local = begunWhoseEndFails(XAException.XAER_RMERR);
        assertThatThrownBy(local::rollback).isInstanceOf(LocalTransactionException.class);
        assertThat(calls).containsExactly("start", "end", "rollback");
    }

    @Test
    void whatTheBrokerHasRolledBackIsRolledBackQuietly() throws ResourceException {
        begunWhoseEndFails(XAException.XA_RBROLLBACK).rollback();
        assertThat(calls).containsExactly("start", "end", "rollback");
    }
}
