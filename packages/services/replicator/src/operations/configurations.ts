/** What a failover and a failback do with the configurations and ACLs of topics, which a flow syncs only at times. */
import { messageOf } from '@skarab/base';
import type { ConfigChange } from '@skarab/client';
import { ConfigSync } from '@skarab/connect-mirror/flow';
import { type FlowSnapshot, listSome } from '../core/flow-snapshot.ts';
import type { FlowClients } from '../flow-clients.ts';

const describe = (changes: readonly ConfigChange[]): string =>
  listSome(
    changes.flatMap(({ name, set = {}, delete: deleted = [] }) =>
      [...Object.keys(set), ...deleted].map((key) => `${key} of ${name}`),
    ),
  );

async function findChanges({ context, source, target }: FlowClients, { partitions }: FlowSnapshot) {
  const sync = new ConfigSync(context, source, target);
  const topics = new Set(partitions.filter((one) => one.source && one.target).map(({ topic }) => topic));
  return { sync, changes: context.settings['sync.topic.configs.enabled'] ? await sync.changesOf([...topics]) : [] };
}

/** Syncs once more before a failover, and returns notes for its report. A failure does not stop the failover. */
export async function syncBeforeFailover(
  clients: FlowClients,
  snapshot: FlowSnapshot,
  isDryRun: boolean,
): Promise<string[]> {
  const { flow, context } = clients;
  if (snapshot.sourceError !== undefined)
    return [`Recent changes to configurations and ACLs may be missing in ${flow.target}.`];

  const notes: string[] = [];
  try {
    const { sync, changes } = await findChanges(clients, snapshot);
    if (!isDryRun) await sync.apply(changes);
    if (changes.length > 0)
      notes.push(`The failover copies these configurations to ${flow.target}: ${describe(changes)}.`);
    if (!isDryRun && context.settings['sync.topic.acls.enabled']) await sync.syncAcls();
  } catch (error) {
    context.signal.throwIfAborted();
    notes.push(`The configurations or ACLs in ${flow.target} may be outdated: ${messageOf(error)}`);
  }
  return notes;
}

/**
 * Names the configurations that differ before a failback. It changes none in the source, because it cannot tell which
 * cluster has the newer value.
 *
 * @throws the errors of Kafka.
 */
export async function compareBeforeFailback(clients: FlowClients, forward: FlowSnapshot): Promise<string[]> {
  const { source, target } = clients.flow;
  const { changes } = await findChanges(clients, forward);
  if (changes.length === 0) return [];
  return [
    `These configurations differ: ${describe(changes)}. Those of ${source} stay, and then replace those of ${target}. To keep a change that was made in ${target}, make it in ${source} too.`,
  ];
}
