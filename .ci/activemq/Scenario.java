import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a static method that takes a {@link Peer}. It always runs on LarchMQ. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Scenario {
    /** The original brokers that have the feature. */
    String[] on() default {"artemis", "classic"};

    String[] clients() default {"native", "qpid"};
}
