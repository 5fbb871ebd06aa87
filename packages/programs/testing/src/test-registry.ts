/**
 * Starts a schema registry beside a broker. It is only loaded by tests that use it.
 */
import { systemClock } from '@skarab/base';
import { backgroundTcpDialer } from '@skarab/connections';
import type { SchemaRegistryServer } from '@skarab/schema-registry';

export async function startRegistry(bootstrapServers: string, port: number): Promise<SchemaRegistryServer> {
  const [client, registry] = await Promise.all([import('@skarab/client'), import('@skarab/schema-registry')]);
  // Clients with the system's own clock keep the process alive.
  const clock = { ...systemClock };
  const kafka = new client.Kafka({ bootstrapServers, clientId: 'schema-registry', dialer: backgroundTcpDialer, clock });
  return registry.SchemaRegistryServer.start({ kafka, port, keepsProcessAlive: false });
}
