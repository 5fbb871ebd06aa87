/**
 * A system under test, defined by the commands that format its data directory and start it.
 */
import type { DistantStore } from '@skarab/object-store/testing';
import type { Command } from '../process/server-process.ts';
import type { NodeFiles, Properties } from './node-files.ts';

export interface SystemUnderTest {
  /** Used on the command line and in tables. */
  readonly name: string;
  /** False for the null broker, which can't run scenarios that read their records back. */
  readonly storesRecords: boolean;
  /**
   * The minimum duration of the warm-up. It guards against ending the warm-up early when noise hides that the results
   * are still improving.
   */
  readonly minWarmupSeconds?: number;
  /** Returns the command that formats a new data directory; undefined if none is needed. */
  formatCommand(files: NodeFiles): Command | undefined;
  startCommand(files: NodeFiles): Command;
  /** Returns the properties that connect one node to a store for tiered storage. It may write to `directory`. */
  storeProperties?(store: DistantStore, directory: string): Promise<Properties>;
  /** Returns a variant of this system that uses all cores of a host. Skarab does so by running `nodes` nodes. */
  onHost?(nodes: number): SystemUnderTest;
  /** The number of brokers that `startCommand` runs. Default: 1. */
  readonly brokers?: number;
}

/** An arbitrary cluster ID. */
export const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
