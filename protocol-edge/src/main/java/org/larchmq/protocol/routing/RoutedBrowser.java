package org.larchmq.protocol.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.message.ErrorCode;

/** Browses the partitions of a queue one after the other. It fails rather than omit one. */
@NullMarked
final class RoutedBrowser implements Partition.Listener {
    private final ShardLinks links;
    private final int id;
    private final List<Partition> partitions = new ArrayList<>(1);
    private int current;
    private long lastSequence;
    private boolean isClosed;

    RoutedBrowser(ShardLinks links, int id) {
        this.links = links;
        this.id = id;
    }

    void open(ConsumerRequest.Source source, Consumer<Answer> done) {
        if (isClosed) {
            done.accept(new Answer.Refused(ErrorCode.CONSUMER_UNKNOWN, "the browser is closed"));
            return;
        }
        for (String shard : links.routes().readers(source.kind(), source.name()))
            partitions.add(new Partition(links.to(shard), this));
        Answers.all(partitions, (partition, then) -> open(partition, source, then), answer -> {
            if (answer instanceof Answer.Refused) closePartitions(closed -> done.accept(answer));
            else done.accept(answer);
        });
    }

    private void open(Partition partition, ConsumerRequest.Source source, Consumer<Answer> done) {
        partition.link.request((broker, requestId) -> broker.openBrowser(requestId, partition.id, source), answer -> {
            // a partition that does not exist has no messages
            boolean isAbsent = Answers.has(answer, ErrorCode.INVALID_DESTINATION) && partitions.size() > 1;
            if (isAbsent) {
                partitions.remove(partition);
                partition.link.unregister(partition.id);
            }
            done.accept(isAbsent ? Answer.DONE : answer);
        });
    }

    void browse(int messages, int bytes, Consumer<Answer> done) {
        Partition partition = partitions.get(current);
        partition.link.request(
                (broker, requestId) -> broker.browse(requestId, partition.id, messages, bytes), answer -> {
                    boolean goesOn = answer == Answer.Fact.END_OF_QUEUE && current + 1 < partitions.size();
                    if (goesOn) current++;
                    done.accept(goesOn ? Answer.DONE : answer);
                });
    }

    void close(Consumer<Answer> done) {
        isClosed = true;
        closePartitions(done);
    }

    private void closePartitions(Consumer<Answer> done) {
        List<Partition> closing = List.copyOf(partitions);
        partitions.clear();
        Answers.all(closing, (partition, then) -> partition.close(Long.MAX_VALUE, then), done);
    }

    @Override
    public void deliver(Partition from, ShardDelivery delivery) {
        delivery.passOn(links.host(), id, ++lastSequence);
    }

    @Override
    public void ended(Answer.Refused why) {
        links.host().consumerEnded(id, why.code(), why.why());
    }
}
