package org.larchmq.server.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Replaces the JVM's response to SIGHUP, which is to shut down. */
@NullMarked
public final class Sighup {
    private Sighup() {}

    /**
     * Runs an action on a new thread for each signal. Has no effect on Windows, or under nohup. It uses reflection because
     * sun.misc.Signal has no supported replacement, and a custom runtime may lack it.
     */
    public static void handle(Runnable action) {
        InvocationHandler invocation = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) return method.invoke(action, arguments);
            action.run();
            return null;
        };
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("HUP"),
                            Proxy.newProxyInstance(
                                    Sighup.class.getClassLoader(), new Class<?>[] {handler}, invocation));
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(Sighup.class).debug("This platform cannot handle SIGHUP", e);
        }
    }
}
