import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.ExecutionException;

/**
 * The benchmark's load driver: one JVM that stays warm and runs loads with the official clients.
 *
 * <p>Reads one load per line, {@code name key=value key=value ...}. Writes {@code BEGIN} and {@code END} around the measured part, then
 * {@code RESULT {json}} or {@code ERROR text}. The caller must create the topics.
 */
public final class Driver {
    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        print("READY");
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            try {
                int space = line.indexOf(' ');
                String name = space < 0 ? line : line.substring(0, space);
                print("RESULT " + run(name, Options.parse(space < 0 ? "" : line.substring(space + 1))).json());
            } catch (Throwable e) {
                Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
                print("ERROR " + String.valueOf(cause).replaceAll("\\s+", " "));
            }
        }
    }

    private static Result run(String name, Options options) throws Exception {
        switch (name) {
            case "produce": return new ProduceLoad(options).run();
            case "consume": return new ConsumeLoad(options).run();
            case "tail": return new TailLoad(options).run();
            case "open-loop": return new OpenLoop(options).run();
            case "closed-loop": return new ClosedLoop(options).run();
            default: throw new IllegalArgumentException("unknown load " + name);
        }
    }

    /** Marks the begin of the measured part. Clients must be connected and have the topic's metadata. */
    static void begin() {
        print("BEGIN");
    }

    /** Marks the end of the measured part. */
    static void end() {
        print("END");
    }

    private static synchronized void print(String line) {
        System.out.println(line);
        System.out.flush();
    }
}
