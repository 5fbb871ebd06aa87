/**
 * Options of a `RaftNode`.
 */
import type { Clock, Logger, Random, Uuid } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import type { QuorumConfig } from '../core/quorum-config.ts';
import type { VoterEndpoint, VoterSet } from '../core/voter-set.ts';
import type { RaftLog, RaftTransport } from '../ports.ts';
import type { RetentionLimits } from './snapshot-retention.ts';

export interface RaftNodeOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** ID of the directory that holds the log. */
  readonly directoryId: Uuid;
  /** Advertised controller listeners of this node; replicas use the first one. Empty for a broker. */
  readonly endpoints: readonly VoterEndpoint[];
  /**
   * The name of the controller listener that replicas use. The default is the first of `endpoints`, so the name is
   * required if `endpoints` is empty.
   */
  readonly listenerName?: string;
  /** Voters of `controller.quorum.voters`; empty for a dynamic quorum. */
  readonly staticVoters: VoterSet;
  /** `controller.quorum.bootstrap.servers`; default is the static voters. */
  readonly bootstrapServers?: readonly { readonly host: string; readonly port: number }[];
  /** True for controllers, which may become voters later. Default true. */
  readonly canBecomeVoter?: boolean;
  /** `controller.quorum.*`. */
  readonly quorum?: Partial<QuorumConfig>;
  /**
   * `controller.quorum.append.linger.ms`: how long a leader collects appends for one fsync. The default is 0, which
   * collects the appends of one event loop iteration.
   */
  readonly appendLingerMs?: number;
  /**
   * How long a stopping leader may take for each of two steps: committing its appends, and handing over the leadership.
   */
  readonly shutdownTimeoutMs?: number;
  /** Sends raft requests to other nodes. A node without peers needs none. */
  readonly transport?: RaftTransport;
  readonly log: RaftLog;
  readonly storage: Storage;
  /** The directory of the log. */
  readonly directory: string;
  readonly retention: RetentionLimits;
  /** How long deleted snapshots remain on disk for nodes that still fetch them. */
  readonly fileDeleteDelayMs: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called once, when the log can no longer be written. */
  readonly onFault: (error: Error) => void;
}
