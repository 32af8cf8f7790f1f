package org.larchmq.protocol.session;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.CreditRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;

/**
 * Obtains the credit of one producer from the broker. It asks for more when half is used, and polls while a producer without credit
 * gets none. No message is ever held back here, so a waiting producer takes no memory and delays nothing else on its connection.
 *
 * <p>An anonymous producer has an allowance for each destination that it uses, but one credit for all of them. A message can thus
 * overdraw an allowance, and the producer then gets no more credit until that destination has granted some. The same holds
 * for a message that names another destination than its producer's target.
 *
 * <p>A new anonymous producer always has credit, so a client could pass any limit with one producer per message. The confirmations
 * therefore wait until the destination has granted the producer its first credit, and so should the reply to its close. A client that
 * awaits neither is stopped by {@link #admit}.
 *
 * <p>While only subscriptions with a filter are full, the credit depends on the message. A protocol that can hold a message shows it with
 * {@link #waitWith}. Another one lets its producer send one at a time; see {@link #allowSingleMessages}.
 */
@NullMarked
public final class ProducerCredit {
    /** The credit while no limit applies. */
    public static final int MAX_MESSAGES = CreditRequest.MAX_MESSAGES;

    /** Bounds how far an anonymous producer can overdraw a destination, on a broker that has limits. */
    private static final int MAX_ANONYMOUS_MESSAGES = 100;

    /** Under a limit, credit starts at this and follows the producer's pace, so that idle producers hold little of it. */
    private static final int INITIAL_MESSAGES = 8;

    private static final long PACE_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_POLL_MILLIS = 500;
    /** A producer that has had no credit for this long is stopped, and not just throttled. */
    private static final int STALL_MILLIS = 1_000;

    private static final int MAX_DESTINATIONS = 256;

    private final BrokerChannel channel;
    private final SendQueue sends;
    private final Runnable increased;
    private final Consumer<ProducerCredit> closed;
    /** Null for an anonymous producer, and between the deletion of a target and the next message. */
    private @Nullable Allowance target;

    private final Map<Address, Allowance> allowances = new LinkedHashMap<>(2, 0.75f, true);
    private final List<Runnable> afterOutcomes = new ArrayList<>(0);
    private @Nullable Allowance latest;
    private @Nullable Runnable started;
    private int arriving;
    private int overdrawn;
    private int firstMessages = 1;
    private int withheldOutcomes;
    private int withheldCommits;
    private boolean hasLostTarget;
    private boolean knowsOfLimit;
    /** False for an anonymous producer that was promised its credit while the broker had no limits. */
    private boolean needsAdmission = true;

    /** True while a message is being sent that has credit outside its destination's allowance. */
    private boolean hasOwnCredit;

    private boolean mayWithhold = true;
    private boolean allowsSingleMessages;
    private boolean isClosed;

    /** @param closed called at the close, and again whenever {@link #isWithholding} may have changed after it */
    ProducerCredit(
            BrokerChannel channel,
            SendQueue sends,
            @Nullable Address to,
            Runnable increased,
            Consumer<ProducerCredit> closed) {
        this.closed = closed;
        this.channel = channel;
        this.sends = sends;
        this.increased = increased;
        this.target = to == null ? null : new Allowance(to);
    }

    /** Offers credit for one message while the broker's answer depends on it. Every message must then pass {@link #admit}. */
    public void allowSingleMessages() {
        allowsSingleMessages = true;
    }

    /** Calls back when the first credit is known. That can be none. Reads may be paused meanwhile. */
    public void start(Runnable done) {
        if (target != null) {
            started = done;
            target.ask();
            return;
        }
        var request = new CreditRequest(MAX_MESSAGES, 0, 0);
        channel.request((broker, id) -> broker.requestCredit(id, BrokerSession.ANY_DESTINATION, request), answer -> {
            noteLimit(answer);
            needsAdmission = knowsOfLimit;
            if (answer instanceof Answer.Granted granted) firstMessages = granted.messages();
            done.run();
        });
    }

    private void noteLimit(Answer answer) {
        knowsOfLimit |= answer instanceof Answer.Granted && !answer.equals(Answer.Granted.UNLIMITED);
    }

    /** How many messages the producer may have credit for now, including the credit that it already has. */
    public int available() {
        if (overdrawn > 0) return 0;
        int messages;
        if (target != null) messages = target.admitsSingly() ? 1 : target.messages;
        else if (!knowsOfLimit) messages = MAX_MESSAGES;
        else messages = Math.clamp(latest == null ? firstMessages : latest.messages, 1, MAX_ANONYMOUS_MESSAGES);
        return Math.max(0, messages - arriving);
    }

    /** Shows the target the message that waits for credit, so that only the subscriptions and forwarding targets that select it can stop it. */
    public void waitWith(MessageBuilder message) {
        if (target == null) return;
        target.next = message.encodeHead(0, 0, 0);
        if (target.isPolling) target.ask();
    }

    /** Counts messages that have taken the producer's credit, and are not yet passed to {@link #use}. */
    public void countArriving(int messages) {
        arriving += messages;
    }

    /**
     * Decides whether a message may be sent. The first one to a destination is refused if too many like it have overfilled that, and
     * the producer then waits for credit. A callback runs within the call, or reads are paused until it has run.
     */
    public void admit(Address to, MessageBuilder message, Runnable admitted, Consumer<Answer.Refused> refused) {
        Allowance known = find(to);
        boolean lacksCredit = known == null || known.messages <= 0;
        if (lacksCredit && message.cancelsTimer()) admitCancel(to, message, admitted, refused);
        else if (known != null && known.admitsSingly()) admitSingly(known, message, admitted, refused);
        else if (known != null && known.refusal != null) refused.accept(known.refusal);
        else if (known != null || !needsAdmission) admitted.run();
        else
            askFirst(to, null, refused, answer -> {
                if (answer.equals(Answer.Granted.DEPENDS_ON_MESSAGE)) {
                    Allowance allowance = allowanceFor(to);
                    allowance.dependsOnMessage = true;
                    admitSingly(allowance, message, admitted, refused);
                    return;
                }
                if (answer instanceof Answer.Granted granted && granted.messages() > 0)
                    allowanceFor(to).answered(granted, 0);
                admitted.run();
            });
    }

    /** A message that gets no credit overdraws the allowance, and the producer then waits until there is space for one like it. */
    private void admitSingly(
            Allowance allowance, MessageBuilder message, Runnable admitted, Consumer<Answer.Refused> refused) {
        MessageRef head = headOf(message, refused);
        if (head == null) return;
        askFirst(allowance.to, head, refused, answer -> {
            if (answer instanceof Answer.Granted granted && granted.messages() > 0) allowance.add(granted.messages());
            else if (allowance.messages <= 0) allowance.next = head;
            admitted.run();
        });
    }

    /** A full destination grants credit for a timer's cancellation. That bypasses the allowance, so no other message gains from it. */
    private void admitCancel(Address to, MessageBuilder message, Runnable admitted, Consumer<Answer.Refused> refused) {
        MessageRef head = headOf(message, refused);
        if (head == null) return;
        askFirst(to, head, refused, answer -> {
            hasOwnCredit = answer instanceof Answer.Granted granted && granted.messages() > 0;
            admitted.run();
            hasOwnCredit = false;
        });
    }

    /** Returns null if it has refused the message. */
    private static @Nullable MessageRef headOf(MessageBuilder message, Consumer<Answer.Refused> refused) {
        try {
            return message.encodeHead(0, 0, 0);
        } catch (ProtocolException e) {
            refused.accept(new Answer.Refused(e.code(), String.valueOf(e.getMessage())));
            return null;
        }
    }

    /** Asks for the credit of a message that has already arrived. */
    private void askFirst(
            Address to, @Nullable MessageRef head, Consumer<Answer.Refused> refused, Consumer<Answer> otherwise) {
        channel.pauseReads();
        sends.requestCredit(to, new CreditRequest(INITIAL_MESSAGES, 0, 0, true, head), true, answer -> {
            if (answer instanceof Answer.Refused why && why.code() == ErrorCode.LIMIT_REACHED) {
                Allowance allowance = allowanceFor(to);
                allowance.refusal = why;
                allowance.next = head;
                allowance.use();
                refused.accept(why);
            } else {
                otherwise.accept(answer);
                if (!isClosed) increased.run();
            }
            channel.resumeReads();
        });
    }

    private @Nullable Allowance find(Address to) {
        return target != null && target.to.equals(to) ? target : allowances.get(to);
    }

    /**
     * Counts an admitted message. Call it right before the send, and give that the returned callback.
     *
     * @param transaction its sends are confirmed at once, and the confirmation of its commit waits instead
     */
    public Consumer<Answer> use(Address to, @Nullable EdgeTransaction transaction, Consumer<Answer> done) {
        if (hasOwnCredit) return done;
        Allowance allowance = allowanceFor(to);
        latest = allowance;
        if (hasLostTarget && target == null) target = allowance;
        allowance.use();
        if (!allowance.withholdsConfirmations()) return done;
        if (transaction != null) {
            Runnable confirmCommit = transaction.withholdConfirmation();
            withheldCommits++;
            allowance.confirmations.add(() -> {
                withheldCommits--;
                confirmCommit.run();
                confirmed();
            });
            return done;
        }
        withheldOutcomes++;
        return answer -> {
            Runnable confirm = () -> {
                withheldOutcomes--;
                done.accept(answer);
                confirmed();
            };
            if (!allowance.withholdsConfirmations() || answer instanceof Answer.Refused) confirm.run();
            else allowance.confirmations.add(confirm);
        };
    }

    private void confirmed() {
        if (withheldOutcomes == 0 || !mayWithhold) runAll(afterOutcomes);
        if (isClosed) closed.accept(this);
    }

    private static void runAll(List<Runnable> tasks) {
        List<Runnable> due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
    }

    /** Runs a task, possibly at once, when the confirmation of no message outside a transaction is withheld. */
    public void afterOutcomes(Runnable task) {
        if (withheldOutcomes == 0 || !mayWithhold) task.run();
        else afterOutcomes.add(task);
    }

    boolean isWithholding() {
        return mayWithhold && withheldOutcomes + withheldCommits > 0;
    }

    /** Gives all withheld confirmations now, and withholds no more. */
    public void stopWithholding() {
        mayWithhold = false;
        if (target != null) target.confirm();
        List.copyOf(allowances.values()).forEach(Allowance::confirm);
        confirmed();
    }

    /** Whether the producer's first target was deleted. The destination of its next message has taken that place. */
    public boolean hasLostTarget() {
        return hasLostTarget;
    }

    /** Stops asking for credit there, which would create the destination again, and lets a waiting producer continue. */
    void destinationDeleted(Address address) {
        Allowance allowance = allowances.remove(address);
        if (target != null && target.to.equals(address)) {
            allowance = target;
            target = null;
            hasLostTarget = true;
        }
        if (allowance == null) return;
        if (latest == allowance) latest = null;
        if (allowance.messages < 0) overdrawn--;
        allowance.isDeleted = true;
        allowance.confirm();
        if (started == null && !isClosed) increased.run();
    }

    private Allowance allowanceFor(Address to) {
        if (target != null && target.to.equals(to)) return target;
        if (latest != null && latest.to.equals(to)) return latest;
        Iterator<Allowance> oldest = allowances.values().iterator();
        while (allowances.size() >= MAX_DESTINATIONS && oldest.hasNext()) {
            if (oldest.next().messages >= 0) oldest.remove();
        }
        return allowances.computeIfAbsent(to, Allowance::new);
    }

    boolean isOpenOn(Address address) {
        return !isClosed && target != null && target.to.equals(address);
    }

    /** Stops asking for credit, except for the sake of withheld confirmations. */
    public void close() {
        isClosed = true;
        closed.accept(this);
    }

    /** The credit for one destination. */
    private final class Allowance {
        final Address to;
        final List<Runnable> confirmations = new ArrayList<>(0);

        /** Negative while it is overdrawn. */
        int messages;

        /** Why its messages are refused until the first credit. */
        Answer.@Nullable Refused refusal;

        /** The head of the message that will use the next credit. */
        @Nullable
        MessageRef next;

        /** Set from the broker's {@link Answer.Granted#DEPENDS_ON_MESSAGE} until it grants credit for any message. */
        boolean dependsOnMessage;

        boolean isDeleted;
        boolean isPolling;
        private long polls;
        private boolean hasBeenGranted;
        private int askAtMessages;
        private boolean isAsking;
        private int usedInPeriod;
        private long periodStartNanos = System.nanoTime();
        private boolean isWaiting;
        private long waitingSinceNanos;

        Allowance(Address to) {
            this.to = to;
        }

        boolean admitsSingly() {
            return dependsOnMessage && messages == 0;
        }

        boolean withholdsConfirmations() {
            return !hasBeenGranted && !isDeleted && mayWithhold;
        }

        void use() {
            usedInPeriod++;
            if (--messages == -1) overdrawn++;
            if (isAsking || messages > askAtMessages) return;
            if (messages < 0) {
                ask(); // ahead of the message, which is not paid for
            } else {
                isAsking = true;
                channel.later(this::ask);
            }
        }

        void ask() {
            if (isDeleted || (isClosed && !isWithholding())) return;
            isAsking = true;
            isPolling = false;
            long now = System.nanoTime();
            int unused = Math.max(0, messages);
            int wanted = Math.clamp(2L * usedInPeriod, INITIAL_MESSAGES, MAX_MESSAGES);
            if (now - periodStartNanos > PACE_PERIOD_NANOS) {
                if (now - periodStartNanos > 2 * PACE_PERIOD_NANOS) wanted = INITIAL_MESSAGES;
                periodStartNanos = now;
                usedInPeriod = 0;
            }
            var request = new CreditRequest(Math.max(0, wanted - unused), unused, waitedMillis(now), false, next);
            sends.requestCredit(to, request, started != null, answer -> answered(answer, unused));
        }

        private int waitedMillis(long nowNanos) {
            long millis = isWaiting ? TimeUnit.NANOSECONDS.toMillis(nowNanos - waitingSinceNanos) : 0;
            return (int) Math.min(millis, Integer.MAX_VALUE);
        }

        private void answered(Answer answer, int unusedThen) {
            isAsking = false;
            noteLimit(answer);
            // after a refusal the producer must be able to send, because only a send can tell it the reason
            int granted = answer instanceof Answer.Granted credit
                    ? credit.messages()
                    : Math.max(0, INITIAL_MESSAGES - unusedThen);
            boolean startsSingly = allowsSingleMessages
                    && !dependsOnMessage
                    && !isDeleted
                    && answer.equals(Answer.Granted.DEPENDS_ON_MESSAGE);
            if (startsSingly) {
                dependsOnMessage = true;
                if (messages < 0) add(0); // no full subscription need have selected what was overdrawn
            } else if (granted > 0 && !isDeleted) {
                if (next == null) dependsOnMessage = false;
                add(granted);
            }
            askAtMessages = Math.max(0, messages / 2);
            boolean isStopped = messages < 0 || (messages == 0 && this == target);
            if (isStopped && (granted > 0 || unusedThen > 0)) ask();
            else if (isStopped) poll();
            Runnable first = started;
            started = null;
            if (first != null) first.run();
            else if ((granted > 0 || startsSingly) && !isClosed) increased.run();
        }

        private void add(int granted) {
            if (messages < 0) overdrawn--;
            // what was overdrawn is in the backlog by now, which the next grant takes into account
            messages = Math.clamp((long) messages + granted, 0, MAX_MESSAGES);
            isWaiting = false;
            hasBeenGranted = true;
            refusal = null;
            next = null;
            confirm();
        }

        private void poll() {
            long now = System.nanoTime();
            if (!isWaiting) waitingSinceNanos = now;
            isWaiting = true;
            isAsking = true;
            isPolling = true;
            if (waitedMillis(now) >= STALL_MILLIS && !admitsSingly())
                channel.stalledSends().note(MAX_POLL_MILLIS);
            long poll = ++polls;
            channel.schedule(
                    () -> {
                        if (isPolling && poll == polls) ask();
                    },
                    Math.min(MAX_POLL_MILLIS, 1 + waitedMillis(now) / 4));
        }

        void confirm() {
            runAll(confirmations);
        }
    }
}
