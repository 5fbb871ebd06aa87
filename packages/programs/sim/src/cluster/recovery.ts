/**
 * The invariant of availability: once the faults stop, a cluster with a controller quorum and one intact replica of
 * each partition returns to full ISRs without an operator.
 */
import { hasOnlineDirectory } from '@skarab/metadata';
import type { SimNode } from './sim-node.ts';
import type { Simulation } from './simulation.ts';

const LIMIT_MS = 60_000;

/** @throws Error if a node does not serve clients in time, or a replica stays offline or outside its ISR. */
export async function untilRecovered(simulation: Simulation): Promise<void> {
  const problems = (): string[] => simulation.allNodes.flatMap((node) => reasonNotRecovered(node) ?? []);
  for (const endMs = simulation.clock.monotonicMs() + LIMIT_MS; problems().length > 0; await simulation.pass(100)) {
    if (simulation.clock.monotonicMs() > endMs) throw new Error(`no recovery: ${problems().join('; ')}`);
  }
}

function reasonNotRecovered({ id, isServing, kafka }: SimNode): string | undefined {
  if (!isServing) return `node ${id} does not serve clients`;
  const { topics, cluster } = kafka!.metadata.image;
  for (const { name, partitions } of topics.byId.values()) {
    for (const [index, { leader, replicas, isr, directories }] of partitions.entries()) {
      if (!replicas.includes(id)) continue;
      const isOnline =
        kafka!.broker!.replicas.get(name, index)?.isOffline === false &&
        hasOnlineDirectory(cluster.brokers.get(id)!, directories[replicas.indexOf(id)]!);
      if (!isOnline) return `${name}-${index} is offline on node ${id}`;
      if (leader < 0 || isr.length < replicas.length) return `${name}-${index} has leader ${leader} and ISR [${isr}]`;
    }
  }
  return undefined;
}
