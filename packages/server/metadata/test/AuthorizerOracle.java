import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * Reads lines with fields that tabs separate. `config SUPER_USERS ALLOW_EVERYONE` forgets all ACLs, `acl …` adds one,
 * and for `action …` it writes whether the action is allowed on the resource, and on any resource of the type.
 */
public class AuthorizerOracle {
    private record Client(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
        @Override public String listenerName() { return "PLAINTEXT"; }
        @Override public SecurityProtocol securityProtocol() { return SecurityProtocol.PLAINTEXT; }
        @Override public int requestType() { return 0; }
        @Override public int requestVersion() { return 0; }
        @Override public String clientId() { return "client"; }
        @Override public int correlationId() { return 0; }
    }

    public static void main(String[] args) throws Exception {
        var authorizer = new StandardAuthorizer();
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        authorizer.completeInitialLoad();
        var input = new BufferedReader(new InputStreamReader(System.in));
        var output = new StringBuilder();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            var fields = line.split("\t");
            switch (fields[0]) {
                case "config" -> {
                    authorizer.configure(Map.of("super.users", fields[1], "allow.everyone.if.no.acl.found", fields[2]));
                    authorizer.loadSnapshot(new HashMap<>());
                }
                case "acl" -> authorizer.addAcl(Uuid.randomUuid(), new StandardAcl(
                    ResourceType.valueOf(fields[1]), fields[2], PatternType.valueOf(fields[3]), fields[4], fields[5],
                    AclOperation.valueOf(fields[6]), AclPermissionType.valueOf(fields[7])));
                default -> {
                    var type = ResourceType.valueOf(fields[1]);
                    var operation = AclOperation.valueOf(fields[3]);
                    var client = new Client(new KafkaPrincipal("User", fields[4]), InetAddress.getByName(fields[5]));
                    var resource = new ResourcePattern(type, fields[2], PatternType.LITERAL);
                    var allowed = authorizer.authorize(client, List.of(new Action(operation, resource, 1, true, true))).get(0);
                    var anywhere = authorizer.authorizeByResourceType(client, operation, type);
                    output.append(allowed == AuthorizationResult.ALLOWED).append(' ')
                        .append(anywhere == AuthorizationResult.ALLOWED).append('\n');
                }
            }
        }
        System.out.print(output);
    }
}
