/**
 * The clients for chaos runs that are installed on this machine.
 */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty } from '../../../interop/harness.ts';
import type { ClientName } from './options.ts';
import { programClient } from './program-client.ts';
import { rawClient } from './raw-client.ts';
import type { Client } from './writer.ts';

/** Called with the reason why a client is not available. */
type Skip = (why: string) => void;

const JAVA_FILE = join(dirname(fileURLToPath(import.meta.url)), 'java', 'NumberWriter.java');

const found: Readonly<Record<ClientName, (skip: Skip) => Promise<Client | undefined>>> = {
  raw: async () => rawClient,
  java: async (skip) => {
    const jvm = await requireKafkaJvm({ skip: (why) => skip(why ?? '') });
    if (jvm === undefined) return undefined;
    const env = { CLASSPATH: await jvm.compile(JAVA_FILE) };
    return programClient('java', { file: jvm.bin('kafka-run-class'), args: ['NumberWriter'], env });
  },
  'franz-go': async (skip) => {
    const software = await requireThirdParty({ skip: (why) => skip(why ?? '') }, 'go');
    return software && programClient('franz-go', { file: software.go('numbers') });
  },
};

/**
 * Returns the wanted clients that are available, and reports the others.
 *
 * @throws Error if CI=true and one is not available.
 */
export async function findClients(wanted: readonly ClientName[], say: (line: string) => void): Promise<Client[]> {
  const clients: Client[] = [];
  for (const name of wanted) {
    const client = await found[name]((why) => say(`without ${name}: ${why}`));
    if (client !== undefined) clients.push(client);
  }
  return clients;
}
