package org.larchmq.broker.sharding;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.state.MetadataRecords;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the metadata of a shard other than main up to date, by long polling. Confined to the shard's event loop. */
@NullMarked
final class MetadataPoller {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataPoller.class);
    private static final long RETRY_MILLIS = 200;

    private final Foundation core;
    private final ShardNetwork network;
    private final ShardDirectory directory;
    private final ShardCalls calls;
    private final ClusterMetadata metadata;
    private String lastProblem = "";

    MetadataPoller(
            Foundation core,
            ShardNetwork network,
            ShardDirectory directory,
            ShardCalls calls,
            ClusterMetadata metadata) {
        this.core = core;
        this.network = network;
        this.directory = directory;
        this.calls = calls;
        this.metadata = metadata;
    }

    /** Call it only while the local version is committed, because a poll says so. */
    void poll() {
        MetadataRecords records = core.state().metadata();
        if (directory.isRetired()) return;
        long main = directory.shard(ShardInfo.MAIN).map(ShardInfo::storeId).orElse(ShardNetwork.ANY_STORE);
        // another store of main answers only if it has replaced the recorded one
        long target = directory.leader(ShardInfo.MAIN).isPresent() ? main : ShardNetwork.ANY_STORE;
        var poll = new MetadataRequest.Poll(
                directory.current(), main, records.version(), records.checksum(), network.sharedSettings());
        calls.call(ShardInfo.MAIN, target, ShardService.METADATA, poll.encode(), this::replied);
    }

    private void replied(CallResult result) {
        if (result instanceof CallResult.Answered answer && install(answer.payload())) {
            lastProblem = "";
            calls.whenDurable(this::poll);
        } else if (result instanceof CallResult.Refused refused && metadata.version() == 0) {
            network.rejected(refused.reason());
        } else {
            if (result instanceof CallResult.Refused refused) report(refused.reason());
            core.cycle().runLater(RETRY_MILLIS, this::poll);
        }
    }

    private boolean install(byte[] copy) {
        try {
            if (copy.length > 0) metadata.install(MetadataCopy.decode(copy));
            return true;
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            report("the log has no space. Remedy: free disk space");
        } catch (ProtocolException e) {
            report(String.valueOf(e.getMessage()));
        }
        return false;
    }

    private void report(String problem) {
        if (problem.equals(lastProblem)) return;
        lastProblem = problem;
        LOG.warn(
                "LMQ530 Shard '{}' receives no changes of users, settings and placement: {}",
                directory.self(),
                problem);
    }
}
