package org.larchmq.protocol.routing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;

/** Combines and classifies the answers of shards. */
@NullMarked
final class Answers {
    private Answers() {}

    /** Asks all targets at once, and passes on their answers in the order of arrival. */
    static <T> void gather(Collection<T> targets, BiConsumer<T, Consumer<Answer>> ask, Consumer<List<Answer>> done) {
        List<T> asked = List.copyOf(targets);
        List<Answer> answers = new ArrayList<>(asked.size());
        if (asked.isEmpty()) done.accept(answers);
        for (T target : asked)
            ask.accept(target, answer -> {
                answers.add(answer);
                if (answers.size() == asked.size()) done.accept(answers);
            });
    }

    /** Like {@link #gather}, but passes on the first refusal, or {@link Answer#DONE}. */
    static <T> void all(Collection<T> targets, BiConsumer<T, Consumer<Answer>> ask, Consumer<Answer> done) {
        gather(targets, ask, answers -> done.accept(firstRefusal(answers, Answer.DONE)));
    }

    static Answer firstRefusal(List<Answer> answers, Answer otherwise) {
        for (Answer answer : answers) if (answer instanceof Answer.Refused) return answer;
        return otherwise;
    }

    static boolean has(Answer answer, ErrorCode code) {
        return answer instanceof Answer.Refused refused && refused.code() == code;
    }

    /** Whether a retry may succeed without anybody's intervention. */
    static boolean isTransient(Answer answer) {
        return has(answer, ErrorCode.STALE_ROUTE) || has(answer, ErrorCode.SHARD_UNAVAILABLE);
    }
}
