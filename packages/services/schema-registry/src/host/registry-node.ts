/** A registry node without its HTTP server: the state read from the topic, the leader election, and the writer. */
import type { Clock, Logger } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { NodeIdentity } from '../core/leader-assignment.ts';
import type { CompatibilityLevel } from '../core/registry-record.ts';
import { RegistryState } from '../core/registry-state.ts';
import type { RegistryDependencies } from '../core/schema-lookup.ts';
import { SchemaParser } from '../core/schema-parser.ts';
import { FreshReads } from './fresh-reads.ts';
import { LeaderElection } from './leader-election.ts';
import { RegistryWriter } from './registry-writer.ts';
import { SchemaLog } from './schema-log.ts';

export interface RegistryNodeOptions {
  readonly kafka: Kafka;
  readonly topic: string;
  readonly groupId: string;
  readonly identity: NodeIdentity;
  readonly compatibilityLevel: CompatibilityLevel | undefined;
  readonly failOnWarnings?: boolean | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class RegistryNode {
  readonly dependencies: RegistryDependencies;
  readonly log: SchemaLog;
  readonly election: LeaderElection;
  readonly writer: RegistryWriter;
  readonly reads: FreshReads;

  /**
   * Resolves when the node has read all schemas. The new node never assigns an ID that `former` has seen.
   *
   * @throws ClientError
   * @throws StateError
   */
  static async open(options: RegistryNodeOptions, former?: RegistryNode): Promise<RegistryNode> {
    const { kafka, topic, clock, logger, compatibilityLevel, failOnWarnings } = options;
    const state = new RegistryState(compatibilityLevel, failOnWarnings);
    if (former !== undefined) state.skipIdsOf(former.dependencies.state);
    const log = await SchemaLog.open({ kafka, topic, state, clock, logger });
    return new RegistryNode(options, state, log);
  }

  private constructor(options: RegistryNodeOptions, state: RegistryState, log: SchemaLog) {
    const { groupId } = options;
    this.log = log;
    this.dependencies = {
      state,
      parser: new SchemaParser(state),
      clusters: { kafka: log.clusterId, registry: groupId },
    };
    this.election = new LeaderElection({ ...options, onResign: () => this.writer.idle() });
    this.writer = new RegistryWriter(log, this.election);
    this.reads = new FreshReads(log, this.election, options.logger);
  }

  /** Leaves the group, so that another node can lead, and stops reading the topic. */
  async close(): Promise<void> {
    await this.election.close();
    await this.log.close();
  }
}
