/**
 * Creates Kafka clients for tests. The client is only loaded by tests that use it.
 */
import type { Kafka, KafkaOptions } from '@skarab/client';

/** The options of `broker.client()`: those of `new Kafka()`, without the address. */
export type ClientOptions = Omit<KafkaOptions, 'bootstrapServers'>;

export async function newClient(
  { bootstrapServers }: { readonly bootstrapServers: string },
  options?: ClientOptions,
): Promise<Kafka> {
  const client = await import('@skarab/client');
  return new client.Kafka({ bootstrapServers, ...options });
}
