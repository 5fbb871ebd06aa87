/**
 * A server that responds like Open Policy Agent with a policy that gives each user of the authorization script its set
 * of ACLs.
 */
import { createServer } from 'node:http';
import type { TestContext } from 'node:test';
import { aclSets, userOf } from './authorization-script.ts';

interface Input {
  readonly requestContext: { readonly principal: { readonly name: string } };
  readonly action: {
    readonly operation: string;
    readonly resourcePattern: { readonly resourceType: string; readonly name: string };
  };
}

/** The operations that include another one, as with ACLs. */
const IMPLYING: Readonly<Record<string, readonly string[]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
};

/** A decision about this topic takes longer. */
export const SLOW_TOPIC = 'slow';
const SLOW_MS = 200;

/** Returns the URL of the policy. */
export async function startPolicyServer(t: TestContext): Promise<string> {
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { input } = JSON.parse(Buffer.concat(chunks).toString()) as { input: Input };
      const respond = () => response.end(JSON.stringify(isAllowed(input) ? { result: true } : {}));
      setTimeout(respond, input.action.resourcePattern.name === SLOW_TOPIC ? SLOW_MS : 0);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const { port } = server.address() as { port: number };
  return `http://127.0.0.1:${port}/v1/data/kafka/authz/allow`;
}

function isAllowed({ requestContext, action }: Input): boolean {
  const acls = aclSets.find((set) => userOf(set) === requestContext.principal.name)?.split(' + ') ?? [];
  const { operation, resourcePattern } = action;
  return [operation, ...(IMPLYING[operation] ?? [])].some((one) =>
    acls.includes(`${one} ${resourcePattern.resourceType}`),
  );
}
