/** The flow that a failback runs, from the target of a flow to its source. */
import { FlowStateReader } from '@skarab/connect-mirror/flow';
import type { FlowSnapshot, PartitionSnapshot } from './core/flow-snapshot.ts';
import { type Flow, isEnabled } from './core/flows.ts';
import { reverseFile } from './core/reverse-file.ts';
import { type FlowClients, type FlowOptions, openFlow } from './flow-clients.ts';
import { FlowReader } from './flow-reader.ts';

/** Returns the options that select the opposite of `flow`. */
export function reverseOptions(options: FlowOptions, flow: Flow): FlowOptions {
  return { ...options, properties: reverseFile(options.properties, flow), flow: undefined, targets: undefined };
}

/**
 * Returns the partitions of the opposite flow if the file enables it, or a failback has run it. Only its map can
 * translate the offsets of the records that it has brought into the source.
 *
 * @throws the errors of Kafka.
 */
export async function readReturned(
  options: FlowOptions,
  { context, source, flow }: FlowClients,
  { sourceError }: FlowSnapshot,
): Promise<readonly PartitionSnapshot[]> {
  await using state = new FlowStateReader(context, 'source');
  if (sourceError !== undefined) return [];
  const isActive = isEnabled(options.properties, { source: flow.target, target: flow.source });
  if (!isActive && (await state.read(source)).phase !== 'failedOver') return [];
  await using reader = new FlowReader(openFlow(reverseOptions(options, flow)));
  return (await reader.read()).partitions;
}
