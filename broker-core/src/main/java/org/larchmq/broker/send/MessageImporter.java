package org.larchmq.broker.send;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.backlog.Backlog;
import org.larchmq.broker.backlog.Backlogs;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.ForwardEntry;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.retention.MessageSources;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.Destinations;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.store.io.StoreException;

/**
 * Stores messages for an operator with their ids and times unchanged, within the limits that apply to producers.
 * Unlike a sent message, one whose delivery time has passed skips the schedule, which would reorder it.
 *
 * <p>Confined to the shard's event loop. The caller waits for the commit.
 */
@NullMarked
public final class MessageImporter {
    private static final int MAX_UPLOADS = 16;
    private static final long IDLE_UPLOAD_MILLIS = 60_000;

    private final Sends sends;
    private final Foundation shard;
    private final Destinations destinations;
    private final Backlogs backlogs;
    private final Ownership ownership;
    private final Map<String, LargeUpload> uploads = new HashMap<>();
    private boolean isExpiryScheduled;

    public MessageImporter(Sends sends, Destinations destinations, Backlogs backlogs, Ownership ownership) {
        this.ownership = ownership;
        this.sends = sends;
        this.shard = sends.shard;
        this.destinations = destinations;
        this.backlogs = backlogs;
    }

    /** Stores the next part of a large body. Offset 0 starts an upload. */
    public ImportedMessage.Result upload(String uploadId, int offset, byte[] part) {
        if (offset == 0) {
            endUpload(uploadId);
            if (uploads.size() >= MAX_UPLOADS) {
                throw new ProtocolException(
                        ErrorCode.LIMIT_REACHED,
                        MAX_UPLOADS + " large messages are already being imported; try again later");
            }
            uploads.put(
                    uploadId,
                    new LargeUpload(
                            shard.log(),
                            shard.journal(),
                            shard.state().logPins(),
                            shard.clock().nanoTime()));
            scheduleExpiry();
        }
        LargeUpload upload = findUpload(uploadId);
        upload.touched(shard.clock().nanoTime());
        upload.add(offset, ByteBuffer.wrap(part), 0, part.length, sends.admission.maxMessageBytes());
        if (upload.isRefused()) {
            endUpload(uploadId);
            throw new ProtocolException(ErrorCode.DISK_FULL, Admission.DISK_FULL);
        }
        return new ImportedMessage.Result(0, "", sends.admission.maxMessageBytes());
    }

    /**
     * Stores messages in order, and stops at the first that is rejected.
     *
     * @param uploadId names the body of the only message, or is empty
     */
    public ImportedMessage.Result store(
            Client client, List<ImportedMessage> messages, String uploadId, boolean dryRun) {
        int stored = 0;
        String rejection = "";
        try {
            for (ImportedMessage message : messages) {
                checkPlacement(message);
                Subscription subscription = resolveTarget(message);
                if (!dryRun) store(client, message, subscription, content(message.content(), uploadId));
                stored++;
            }
        } catch (ProtocolException | StoreException e) {
            if (e instanceof StoreException failure && !failure.error().isPassing()) throw e;
            rejection = String.valueOf(e.getMessage());
        } finally {
            endUpload(uploadId);
        }
        return new ImportedMessage.Result(stored, rejection, sends.admission.maxMessageBytes());
    }

    private void store(
            Client client, ImportedMessage message, @Nullable Subscription subscription, MessageRef content) {
        if (!sends.admission.hasRoom()) throw new ProtocolException(ErrorCode.DISK_FULL, Admission.DISK_FULL);
        if (subscription == null) destinations.declare(message.isTopic(), message.name());
        Destination target = subscription == null
                ? shard.state().find(message.isTopic(), message.name())
                : subscription.destination();
        if (subscription != null) backlogs.requireCapacity(subscription, content);
        for (Backlog backlog : backlogs.filledBy(target)) {
            if (backlog.admit(content, client.publisher()) == Backlog.FULL)
                throw new ProtocolException(ErrorCode.LIMIT_REACHED, backlog.whyFull());
        }

        Trail trail = message.trail();
        if (subscription != null) {
            forward(
                    target,
                    subscription.id(),
                    trail == null ? Trail.ofMoved(target.kind(), target.name()) : trail,
                    content);
        } else if (trail != null && !target.isTopic()) {
            forward(target, 0, trail, content);
        } else {
            boolean isScheduled = content.deliveryTimeMillis() > shard.clock().currentTimeMillis();
            Answer.Refused refused = sends.admission.admitCopy(target, content, isScheduled);
            if (refused != null) throw new ProtocolException(refused.code(), refused.why());
            if (isScheduled) makeIdUnique(content);
            sends.writer.store(client, target, content, null, isScheduled);
        }
    }

    /** A delayed message is read, moved and cancelled by its id alone, so a copy must not share that with its original. */
    private void makeIdUnique(MessageRef content) {
        while (shard.state().schedule().find(content.producerId(), content.sequence()) != null) {
            content.buffer()
                    .putLong(
                            content.at() + MessageLayout.PRODUCER_ID,
                            content.producerId() + shard.log().endOffset());
        }
    }

    /** Dead letters and the backlog of a single subscription may go to any shard where they are read. */
    private void checkPlacement(ImportedMessage message) {
        boolean isDeadLetter = !message.isTopic()
                && (message.trail() != null || ownership.routes().localQueues().contains(message.name()));
        if (!isDeadLetter && message.subscription().isEmpty())
            ownership.requireOwner(message.name(), message.content());
        else
            ownership.requireStorable(
                    message.isTopic() ? DestinationKind.TOPIC : DestinationKind.QUEUE, message.name());
    }

    /** Checks the target without creating it. Returns its subscription if the message names one. */
    private @Nullable Subscription resolveTarget(ImportedMessage message) {
        if (!message.subscription().isEmpty()) {
            if (message.content().deliveryTimeMillis() > shard.clock().currentTimeMillis()) {
                throw new ProtocolException(
                        ErrorCode.ILLEGAL_STATE, "a message cannot be scheduled for a single subscription");
            }
            return MessageSources.resolve(
                    shard.state(),
                    new MessageSource(true, message.name(), message.subscription(), message.clientId(), false));
        }
        Destination existing = shard.state().find(message.isTopic(), message.name());
        if (Destination.isTraceTopic(message.isTopic(), message.name())
                || (existing != null && existing.kind().isTemporary())) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "'" + message.name() + "' is temporary or reserved");
        }
        return null;
    }

    private void forward(Destination target, int onlyFor, Trail trail, MessageRef content) {
        long queueOffset = shard.state().nextQueueOffset(target.id(), content.priority());
        Detour detour = new Detour(0, Detour.IN_MEMORY, originOf(trail), trail);
        shard.journal()
                .appendAccepted(new ForwardEntry.MessageForwarded(
                        target.id(), target.id(), onlyFor, queueOffset, detour, content));
    }

    /** Returns the id of the subscription that a dead letter is redriven to; 0 if it is missing or ambiguous here. */
    private int originOf(Trail trail) {
        if (!trail.originKind().isTopic() || trail.subscription().isEmpty()) return 0;
        try {
            return MessageSources.resolve(
                            shard.state(), MessageSource.subscription(trail.originName(), trail.subscription()))
                    .id();
        } catch (ProtocolException unknown) {
            return 0;
        }
    }

    private MessageRef content(MessageRef given, String uploadId) {
        LargeUpload upload = uploadId.isEmpty() ? null : findUpload(uploadId);
        long sizeBytes = (long) given.size() + (upload == null ? 0 : upload.bytes());
        MessageRef content = given;
        if (upload != null) {
            ByteBuffer joined = upload.message(given);
            content = new MessageRef(joined, 0, joined.limit());
        }
        if (sizeBytes > sends.admission.maxMessageBytes() || content.size() > sends.admission.maxWholeMessageBytes()) {
            throw new ProtocolException(ErrorCode.MESSAGE_TOO_LARGE, sends.admission.tooLarge(sizeBytes));
        }
        return content;
    }

    private LargeUpload findUpload(String uploadId) {
        LargeUpload upload = uploads.get(uploadId);
        if (upload != null) return upload;
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                "the upload has timed out, or the leader has changed; import the message again");
    }

    private void endUpload(String uploadId) {
        LargeUpload upload = uploads.remove(uploadId);
        if (upload != null) upload.close();
    }

    /** An abandoned upload would pin the log. */
    private void scheduleExpiry() {
        if (isExpiryScheduled || uploads.isEmpty()) return;
        isExpiryScheduled = true;
        shard.cycle().runLater(IDLE_UPLOAD_MILLIS, () -> {
            Map.copyOf(uploads).forEach((id, upload) -> {
                if (TimeUnit.NANOSECONDS.toMillis(shard.clock().nanoTime() - upload.touchedNanos())
                        >= IDLE_UPLOAD_MILLIS) endUpload(id);
            });
            isExpiryScheduled = false;
            scheduleExpiry();
        });
    }
}
