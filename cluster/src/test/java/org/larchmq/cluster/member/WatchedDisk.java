package org.larchmq.cluster.member;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;

/** Lets a test hold up, or refuse, the opening or the use of a file. */
final class WatchedDisk {
    private WatchedDisk() {}

    /** Returns a disk that tells the path of each file before it opens it. */
    static Disk of(Disk real, Consumer<String> beforeOpen) {
        InvocationHandler calls = (self, method, args) -> {
            if (method.getName().equals("open")) beforeOpen.accept((String) args[0]);
            try {
                return method.invoke(real, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, calls);
    }

    /** Returns a disk that says that it has so many bytes left. */
    static Disk withFreeBytes(Disk real, LongSupplier freeBytes) {
        InvocationHandler calls = (self, method, args) -> {
            try {
                return method.getName().equals("usableBytes") ? freeBytes.getAsLong() : method.invoke(real, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, calls);
    }

    /** Returns a disk that runs a task each time before one of its files is used within a method of a class. */
    static Disk whenUsedBy(Disk real, Class<?> caller, String methodName, Runnable before) {
        return watching(Disk.class, real, () -> {
            boolean isWithin = StackWalker.getInstance()
                    .walk(calls -> calls.anyMatch(call -> call.getClassName().equals(caller.getName())
                            && call.getMethodName().equals(methodName)));
            if (isWithin) before.run();
        });
    }

    private static <T> T watching(Class<T> type, T real, Runnable beforeUseOfFile) {
        InvocationHandler calls = (self, method, args) -> {
            if (real instanceof DiskFile) beforeUseOfFile.run();
            try {
                Object result = method.invoke(real, args);
                return result instanceof DiskFile file ? watching(DiskFile.class, file, beforeUseOfFile) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
