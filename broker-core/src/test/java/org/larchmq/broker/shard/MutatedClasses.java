package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/**
 * Loads all classes of this project a second time, one of them compiled from a source with a planted fault. So a mutant is a
 * change of the code that a broker runs, and that code needs no switch for it.
 */
public final class MutatedClasses extends ClassLoader {
    private final Path directory;

    /** Replaces a text that occurs exactly once in the source of a class. */
    public record Mutation(String module, String className, String original, String planted) {}

    /** Writes the mutant's source and classes to the directory. */
    public MutatedClasses(Mutation mutant, Path directory) throws IOException {
        super(MutatedClasses.class.getClassLoader());
        this.directory = directory;
        Path original = Path.of("..", mutant.module, "src/main/java", mutant.className.replace('.', '/') + ".java");
        String source = Files.readString(original);
        assertThat(source)
                .withFailMessage("%s must stand once in %s. Adapt the mutant %s", mutant.original, original, mutant)
                .containsOnlyOnce(mutant.original);
        Path copy = directory.resolve(original.getFileName());
        compile(Files.writeString(copy, source.replace(mutant.original, mutant.planted)));
    }

    private void compile(Path source) {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String[] arguments = {
            "-proc:none", "-encoding", "UTF-8", "-cp", classPath, "-d", directory.toString(), source.toString()
        };
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
        assertThat(exitCode).as("%s", errors).isZero();
    }

    public Class<?> copyOf(Class<?> type) throws ClassNotFoundException {
        return loadClass(type.getName());
    }

    /** Calls a static method of a class or of its copy, and throws what that throws. */
    public static Object call(Class<?> type, String name, Object... arguments) throws Throwable {
        for (Method method : type.getDeclaredMethods()) {
            if (!method.getName().equals(name)) continue;
            method.setAccessible(true);
            try {
                return method.invoke(null, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
        throw new NoSuchMethodException(type.getName() + "." + name);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("org.larchmq.")) return super.loadClass(name, resolve);
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) return loaded;
        String file = name.replace('.', '/') + ".class";
        Path mutated = directory.resolve(file);
        try (InputStream in = Files.exists(mutated)
                ? Files.newInputStream(mutated)
                : getParent().getResourceAsStream(file)) {
            if (in == null) throw new ClassNotFoundException(name);
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
