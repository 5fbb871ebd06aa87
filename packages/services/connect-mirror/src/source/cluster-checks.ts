/**
 * Detects two misconfigurations that would let a flow run without errors while it writes to the wrong cluster:
 *
 * - The source and the target are the same cluster.
 * - The worker does not belong to the target cluster.
 */
import type { Admin } from '@skarab/client';
import type { MirrorContext } from '../clients.ts';

/**
 * Whether two clients are connected to the same cluster. It compares broker addresses as well, because clusters created
 * from one template may share a cluster ID.
 */
export async function isSameCluster(one: Admin, other: Admin, signal: AbortSignal): Promise<boolean> {
  const identityOf = async (admin: Admin): Promise<string> => {
    const { clusterId, nodes } = await admin.describeCluster({ signal });
    return [clusterId, ...nodes.map(({ host, port }) => `${host}:${port}`).sort()].join();
  };
  const [first, second] = await Promise.all([one, other].map(identityOf));
  return first === second;
}

/**
 * Warns if the worker's cluster is not the target cluster. The worker's producer writes the records, so they would end
 * up in the wrong cluster. Never rejects.
 */
export async function checkWorkerCluster(context: MirrorContext, target: Admin): Promise<void> {
  const { properties, signal, logger } = context;
  if (properties['producer.override.bootstrap.servers'] !== undefined) return;
  try {
    await using own = context.kafka({}).admin();
    const [workerCluster, targetCluster] = await Promise.all(
      [own, target].map((admin) => admin.describeCluster({ signal })),
    );
    if (workerCluster!.clusterId === targetCluster!.clusterId) return;
    logger.warn(
      { workerCluster: workerCluster!.clusterId, targetCluster: targetCluster!.clusterId },
      'the worker writes the records to its own cluster, which is not the target: use a worker of the target, or set producer.override.bootstrap.servers',
    );
  } catch {
    // Ignore the error. The worker and the topic refresh already report an unavailable cluster.
  }
}
