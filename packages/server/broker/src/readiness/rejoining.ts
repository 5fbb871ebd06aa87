/**
 * Reports a restarted node as not ready until it could take over from another node. This matters because a rolling
 * restart stops the next node as soon as this node is ready.
 *
 * Once the node has rejoined, the check passes permanently, because a later lag or DNS failure must not take a serving
 * node away from its clients.
 */
import type { Clock } from '@skarab/base';
import type { AdvertisedNameCheck } from './advertised-name-check.ts';
import { CatchUp, type LocalReplica } from './catch-up.ts';

interface RejoiningOptions {
  readonly nodeId: number;
  /** Returns whether the cluster has no other node. */
  readonly isAlone: () => boolean;
  readonly names: Pick<AdvertisedNameCheck, 'reasonToWait'>;
  readonly replicas: () => Iterable<LocalReplica>;
  readonly clock: Clock;
}

/** Returns a function that says what the node still waits for, or undefined once it has rejoined. */
export function rejoining({ nodeId, isAlone, names, replicas, clock }: RejoiningOptions): () => string | undefined {
  const catchUp = new CatchUp(nodeId);
  let hasRejoined = false;
  return () => {
    if (hasRejoined) return undefined;
    const reason = isAlone()
      ? undefined
      : (names.reasonToWait() ?? catchUp.reasonToWait(replicas(), clock.monotonicMs()));
    hasRejoined = reason === undefined;
    return reason;
  };
}
