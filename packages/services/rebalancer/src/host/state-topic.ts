/**
 * Creates the state topic. Its replicas are not placed on the brokers and disks that the first execution will empty.
 */
import { KafkaError } from '@skarab/base';
import { createTopics } from '@skarab/client/admin';
import { alterReplicaLogDirsApi } from '@skarab/protocol';
import type { Proposal } from '../core/proposal/proposal.ts';
import type { HostContext } from './context.ts';
import { readCluster } from './read-cluster.ts';
import { STATE_TOPIC_CONFIGS } from './state-store.ts';

const STATE_REPLICAS = 3;

/**
 * Creates the topic with replicas in different racks if possible, and on none of the brokers and disks that the
 * proposal empties.
 *
 * @throws KafkaError
 */
export async function createStateTopic(context: HostContext, name: string, proposal: Proposal): Promise<void> {
  const isEmptied = (id: number, path?: string): boolean =>
    proposal.emptied.some((place) => place.brokerId === id && place.path === path);
  const { brokers } = await readCluster(context, {
    partitions: new Map(),
    brokers: new Set(proposal.brokers.map(({ id }) => id)),
  });
  const replicas = new Map(proposal.brokers.map(({ id, after }) => [id, after.replicas]));
  // Use empty brokers last. They are usually new, and have not shown yet that they can replicate.
  const empty = new Set(proposal.brokers.filter(({ before }) => before.replicas === 0).map(({ id }) => id));

  const staying = brokers
    .flatMap(({ id, rack, disks }) => {
      const disk = disks.find(({ path, isOnline, isCordoned }) => isOnline && !isCordoned && !isEmptied(id, path));
      return disk === undefined || isEmptied(id) ? [] : [{ id, rack, path: disk.path }];
    })
    .sort((a, b) => Number(empty.has(a.id)) - Number(empty.has(b.id)) || replicas.get(a.id)! - replicas.get(b.id)!);
  const racks = [...Map.groupBy(staying, ({ id, rack }) => rack ?? id).values()];
  const chosen = Array.from({ length: STATE_REPLICAS }, (_, round) => racks.flatMap((rack) => rack[round] ?? []))
    .flat()
    .slice(0, STATE_REPLICAS);

  for (const { id, path } of chosen) {
    if (!proposal.emptied.some(({ brokerId }) => brokerId === id)) continue;
    // Choose the log directory in advance. The broker remembers it until it gets the replica.
    const dirs = [{ path, topics: [{ name, partitions: [0] }] }];
    await context.call().sendTo(id, alterReplicaLogDirsApi, { dirs });
  }

  const topic = { name, assignment: [chosen.map(({ id }) => id)], configs: STATE_TOPIC_CONFIGS };
  const [outcome] = (await createTopics(context.call(), [topic])).values();
  if (outcome instanceof KafkaError && outcome.code !== 'TOPIC_ALREADY_EXISTS') throw outcome;
}
