package org.larchmq.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StatusCodecTest {
    /** In the layout of release 0.2, whose command line reads it. */
    private static final String RELEASED = """
            cluster=shop|joined=true|epoch=4|replicas=3|wanted=3|majority=2|answers=leader|leader=a:1|logEpoch=4|\
            logEnd=4096|featureLevel=1|committed=4000|flush=async|problem=
            broker=a:1|role=leader|state=in step|clients=a:2|version=1|featureLevel=1|id=0a|behindBytes=0|\
            freeBytes=9|clockAheadMillis=0|drained=false
            broker=b:1|role=replica|state=in step|clients=b:2|version=1|featureLevel=2|id=0b|otherSettings=x,y
            broker=d:1|role=learner|state=behind|clients=d:2|version=1|featureLevel=2|id=0d
            broker=c:1|role=replica|state=away|id=0c
            """.replace('|', '\t');

    @Test
    void theReleasedLayoutIsReadAndWrittenUnchanged() {
        ClusterStatus status = StatusCodec.decode(RELEASED);
        assertThat(status.brokers())
                .extracting(ReplicaStatus::state)
                .containsExactly(
                        ReplicaState.IN_SYNC, ReplicaState.IN_SYNC, ReplicaState.LAGGING, ReplicaState.UNREACHABLE);
        assertThat(status.needsForQuorum("0b")).isTrue();
        assertThat(status.needsForQuorum("0d")).isFalse();
        assertThat(StatusCodec.encode(status)).isEqualTo(RELEASED);
    }

    @Test
    void unknownValuesOfALaterReleaseNeverCountForTheQuorum() {
        ReplicaStatus broker = StatusCodec.decode("cluster=x\tshard=b\nbroker=a:1\trole=witness\tstate=new")
                .self();
        assertThat(broker.isVoter()).isFalse();
        assertThat(broker.isInSync()).isFalse();
    }
}
