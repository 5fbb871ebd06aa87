/** `--list` of `skarab reassign-partitions`. */
import { partitionName } from '@skarab/base';
import { listReassignments } from '@skarab/client/admin';
import { byPartition } from '../client/leader-requests.ts';
import type { ReassignContext } from './reassign-partitions-options.ts';

export async function printReassignments({ args, stdout, connect }: ReassignContext): Promise<void> {
  const reassignments = (await listReassignments(await connect())).sort(byPartition);
  if (args.has('json')) {
    for (const reassignment of reassignments) stdout.write(`${JSON.stringify(reassignment)}\n`);
    return;
  }
  if (reassignments.length === 0) {
    stdout.write('No partition reassignments found.\n');
    return;
  }
  stdout.write('Current partition reassignments:\n');
  for (const { replicas, addingReplicas, removingReplicas, ...partition } of reassignments) {
    const adding = addingReplicas.length === 0 ? '' : ` adding: ${addingReplicas.join(',')}.`;
    const removing = removingReplicas.length === 0 ? '' : ` removing: ${removingReplicas.join(',')}.`;
    stdout.write(`${partitionName(partition)}: replicas: ${replicas.join(',')}.${adding}${removing}\n`);
  }
}
