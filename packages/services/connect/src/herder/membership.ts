/** A worker's view of its cluster: who the leader is, and which connectors and tasks this worker is assigned. */
import type { ConfigState } from '../core/config-state.ts';
import type { Job } from '../core/job.ts';

export interface Membership {
  /** The group generation in which this worker received its current assignment. */
  readonly generation: number;
  readonly isLeader: boolean;
  /** The leader's URL, or undefined before the first assignment. */
  readonly leaderUrl: string | undefined;
  /** Whether requests between workers must be signed. */
  readonly isSessioned: boolean;
  /** Whether the coordinator has been unreachable for so long that the group may have removed this worker. */
  readonly hasLostCoordinator: boolean;
  /** Returns the connectors and tasks that are assigned to this worker. */
  jobs(): readonly Job[];
  /**
   * The config topic offset on which the assignment is based. Task configurations committed after it wait for the next
   * rebalance.
   */
  readonly offset: number;
  /** Returns the URL of the worker that runs a job. Only the leader knows it. */
  ownerUrl(job: Job): string | undefined;
  /** Triggers a rebalance if connectors or tasks were added, removed or reconfigured. */
  onConfigChanged(): void;
  /** Sends the next heartbeat early. Call it when another worker did not respond, to notice a rebalance sooner. */
  heartbeatNow(): void;
  close(): Promise<void>;
}

/** Returns the membership of a standalone worker, which is always the leader and runs every job. */
export function standaloneMembership(config: ConfigState): Membership {
  return {
    generation: 0,
    isLeader: true,
    leaderUrl: undefined,
    isSessioned: false,
    hasLostCoordinator: false,
    jobs: () => config.jobs(),
    offset: Number.POSITIVE_INFINITY,
    ownerUrl: () => undefined,
    onConfigChanged: () => {},
    heartbeatNow: () => {},
    close: async () => {},
  };
}
