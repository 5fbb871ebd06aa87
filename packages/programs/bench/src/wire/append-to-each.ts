/**
 * Appends one record to each partition of a topic, and repeats that until all partitions have acknowledged one.
 */
import { type ClientConnection, ClusterMetadata } from '@skarab/connections';
import { append, now, pause } from '@skarab/load';
import { metadataApi, newMetadataRequest, newMetadataRequestTopic } from '@skarab/protocol';

const TIMEOUT_MS = 300_000;
/** Keeps requests small enough to complete within their timeout. */
const MAX_PARTITIONS_PER_REQUEST = 250;

/** Connections to the running nodes, by node ID. */
export type Clients = ReadonlyMap<number, ClientConnection>;

/**
 * Resolves when each partition has acknowledged a record.
 *
 * @throws Error with the number of missing partitions on timeout.
 */
export async function appendToEach(clients: Clients, name: string, partitions: number, pollMs: number): Promise<void> {
  const deadline = now() + TIMEOUT_MS;
  const missing = new Set(Array.from({ length: partitions }, (_, index) => index));
  const metadata = new ClusterMetadata();

  while (missing.size > 0) {
    if (now() > deadline)
      throw new Error(`${missing.size} of ${partitions} partitions of ${name} still accept no records`);
    await refresh(metadata, clients, name);

    const led = Map.groupBy(missing, (index) => metadata.leaderOf(name, index)?.nodeId);
    const rounds = [...led].map(async ([nodeId, all]) => {
      const client = nodeId === undefined ? undefined : clients.get(nodeId);
      if (client === undefined) return;
      const topic = { name, topicId: metadata.leaderOf(name, all[0]!)!.topicId };
      for (let i = 0; i < all.length; i += MAX_PARTITIONS_PER_REQUEST) {
        const some = all.slice(i, i + MAX_PARTITIONS_PER_REQUEST);
        for (const index of await append(client, topic, some)) missing.delete(index);
      }
    });

    await Promise.all(rounds).catch((cause: unknown) => {
      throw new Error(`${missing.size} of ${partitions} partitions of ${name} have not acknowledged a record yet`, {
        cause,
      });
    });
    if (missing.size > 0) await pause(pollMs);
  }
}

/** Requests the leaders from the first node. */
async function refresh(metadata: ClusterMetadata, clients: Clients, name: string): Promise<void> {
  const topics = [newMetadataRequestTopic({ name })];
  const [client] = clients.values();
  metadata.apply(await client!.send(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation: false })));
}
