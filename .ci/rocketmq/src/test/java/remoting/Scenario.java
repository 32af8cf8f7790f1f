package remoting;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Marks a method of a {@link Fixture} as a scenario. It must pass on RocketMQ. */
@Retention(RetentionPolicy.RUNTIME)
@interface Scenario {
    /** Whether it waits for so long that only the soak tests run it. */
    boolean slow() default false;
}
