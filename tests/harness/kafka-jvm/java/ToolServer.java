import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.security.Permission;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

// Exit is in the first package up to Kafka 4.3, and in the second from 4.4 on.
import org.apache.kafka.common.utils.*;
import org.apache.kafka.common.utils.internals.*;

/**
 * Runs Kafka's command-line tools one after the other in one JVM, because starting a JVM takes longer than most tools.
 *
 * Each line of standard input is a call. It consists of words in Base64, separated by spaces, with "." for an empty
 * word: the tool's standard input, its main class and its arguments. The result is a line with the exit code, standard
 * output and standard error. The first exit of a tool determines its result; output while the stack unwinds is
 * discarded. Shutdown hooks run afterwards.
 */
public final class ToolServer {
    /**
     * Redirects output to the current call. System.out and System.err never change, because Scala's Console and log4j
     * keep the first ones.
     */
    private static final class Switch extends OutputStream {
        private volatile ByteArrayOutputStream target = new ByteArrayOutputStream();

        @Override
        public void write(int b) {
            target.write(b);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            target.write(bytes, offset, length);
        }
    }

    private static final class Ended extends Error {
        Ended() {
            super("exit", null, false, false);
        }
    }

    private static final PrintStream RESULTS = new PrintStream(new FileOutputStream(FileDescriptor.out), true);
    private static final Switch OUT = new Switch();
    private static final Switch ERR = new Switch();
    private static final List<Runnable> HOOKS = new ArrayList<>();
    private static Thread toolThread;
    private static String result;
    private static boolean serving = true;

    public static void main(String[] args) throws Exception {
        InputStream calls = System.in;
        System.setOut(stayOpen(OUT));
        System.setErr(stayOpen(ERR));
        Exit.setExitProcedure((code, message) -> exit(code));
        Exit.setHaltProcedure((code, message) -> exit(code));
        Exit.setShutdownHookAdder((name, hook) -> HOOKS.add(hook));
        trapSystemExit();
        BufferedReader reader = new BufferedReader(new InputStreamReader(calls, StandardCharsets.US_ASCII));
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            serve(line.split(" "));
        }
        serving = false;
        System.exit(0);
    }

    /** Some tools close their standard output, which the next ones still need. */
    private static PrintStream stayOpen(OutputStream target) {
        return new PrintStream(target, true) {
            @Override
            public void close() {
                flush();
            }
        };
    }

    private static void serve(String[] words) throws InterruptedException {
        List<String> arguments = new ArrayList<>();
        for (int i = 2; i < words.length; i++) {
            arguments.add(new String(decode(words[i]), StandardCharsets.UTF_8));
        }
        String mainClass = new String(decode(words[1]), StandardCharsets.UTF_8);
        System.setIn(new ByteArrayInputStream(decode(words[0])));
        OUT.target = new ByteArrayOutputStream();
        ERR.target = new ByteArrayOutputStream();
        result = null;
        HOOKS.clear();
        toolThread = new Thread(() -> call(mainClass, arguments.toArray(new String[0])), "main");
        toolThread.start();
        toolThread.join();
        List.copyOf(HOOKS).forEach(Runnable::run);
        RESULTS.println(result);
    }

    private static void call(String mainClass, String[] arguments) {
        try {
            Class.forName(mainClass).getMethod("main", String[].class).invoke(null, (Object) arguments);
            finish(0);
        } catch (InvocationTargetException e) {
            if (result == null) {
                System.err.print("Exception in thread \"main\" ");
                e.getCause().printStackTrace();
                finish(1);
            }
        } catch (Throwable e) {
            e.printStackTrace();
            finish(1);
        }
    }

    private static void exit(int code) {
        finish(code);
        throw new Ended();
    }

    private static synchronized void finish(int code) {
        if (result == null) {
            result = code + " " + encode(OUT.target.toByteArray()) + " " + encode(ERR.target.toByteArray());
        }
    }

    /**
     * Intercepts System.exit, which some tools call. Only a deprecated security manager can do this; Kafka's default
     * JVMs still support it.
     */
    @SuppressWarnings("removal")
    private static void trapSystemExit() {
        try {
            System.setSecurityManager(new SecurityManager() {
                @Override
                public void checkPermission(Permission permission) {
                    if (serving && permission.getName().startsWith("exitVM.") && Thread.currentThread() == toolThread) {
                        exit(Integer.parseInt(permission.getName().substring("exitVM.".length())));
                    }
                }

                @Override
                public void checkPermission(Permission permission, Object context) {
                    checkPermission(permission);
                }
            });
        } catch (UnsupportedOperationException newerJvm) {
            // Without a security manager, such a tool ends this process, which the caller detects.
        }
    }

    private static byte[] decode(String word) {
        return word.equals(".") ? new byte[0] : Base64.getDecoder().decode(word);
    }

    private static String encode(byte[] bytes) {
        return bytes.length == 0 ? "." : Base64.getEncoder().encodeToString(bytes);
    }
}
