/** Finds the two mistakes with addresses that leave a flow running, but writing to the wrong place. */
import type { Admin } from '@skarab/client';
import type { MirrorContext } from '../clients.ts';

/** Returns whether two clients reach one cluster. The ID alone proves nothing, because clusters that were set up from one template share it. */
export async function isSameCluster(one: Admin, other: Admin, signal: AbortSignal): Promise<boolean> {
  const identityOf = async (admin: Admin): Promise<string> => {
    const { clusterId, nodes } = await admin.describeCluster({ signal });
    return [clusterId, ...nodes.map(({ host, port }) => `${host}:${port}`).sort()].join();
  };
  const [first, second] = await Promise.all([one, other].map(identityOf));
  return first === second;
}

/** Warns if the worker belongs to another cluster than the target, because its producer writes the records. Never rejects. */
export async function checkWorkerCluster(context: MirrorContext, target: Admin): Promise<void> {
  const { properties, signal, logger } = context;
  if (properties['producer.override.bootstrap.servers'] !== undefined) return;
  try {
    await using own = context.kafka({}).admin();
    const [here, there] = await Promise.all([own, target].map((admin) => admin.describeCluster({ signal })));
    if (here!.clusterId === there!.clusterId) return;
    logger.warn(
      { workerCluster: here!.clusterId, targetCluster: there!.clusterId },
      'the worker writes the records to its own cluster, which is not the target: use a worker of the target, or set producer.override.bootstrap.servers',
    );
  } catch {
    // The worker and the search for topics report a cluster that is away.
  }
}
