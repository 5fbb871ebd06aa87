/** Runs some of the loads against three nodes, with a replication factor of 3 and `min.insync.replicas=2`. */
import { THREE_NODES } from '../systems/server-kind.ts';
import type { LoadScenario } from './scenario.ts';
import { variantOf } from './variant.ts';

const ABOUT = 'Three combined nodes, RF 3, min ISR 2; CPU and memory are totals of all nodes.';

export const clusterScenarios: readonly LoadScenario[] = [
  'produce-1k',
  'produce-1k-single',
  'open-loop-2k',
  'closed-loop',
].map((name) => variantOf(name, 'cluster', THREE_NODES, ABOUT));
