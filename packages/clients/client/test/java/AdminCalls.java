import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.apache.kafka.clients.admin.Admin;

/** Prints the name of each call of Java's admin client. */
public class AdminCalls {
    public static void main(String[] args) {
        Arrays.stream(Admin.class.getMethods())
            .filter(method -> !Modifier.isStatic(method.getModifiers()))
            .forEach(method -> System.out.println(method.getName()));
    }
}
