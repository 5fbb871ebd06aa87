/**
 * The base class of consumer group members for the classic and the consumer protocol. A member owns partitions, reads
 * them and commits offsets.
 */
import { CoordinatorType } from '@skarab/connections';
import type { Simulation } from '../cluster/simulation.ts';
import { CoordinatorClient } from './coordinator-client.ts';
import { GroupOffsets } from './group-offsets.ts';
import { OwnedPartitions } from './owned-partitions.ts';
import type { Owner, Owners } from './owners.ts';
import { RunningClient } from './running-client.ts';

export interface MemberOptions {
  readonly groupId: string;
  readonly topic: string;
  /** The instance ID of a static member, or null for a dynamic member. */
  readonly instanceId: string | null;
  readonly sessionTimeoutMs: number;
  readonly owners: Owners;
}

export abstract class Member extends RunningClient implements Owner {
  readonly name: string;
  readonly instanceId: string | null;
  abstract memberId: string;
  /** The member's epoch, or the generation of the group that the member has joined. */
  abstract memberEpoch: number;
  protected readonly coordinator: CoordinatorClient;
  protected readonly partitions: OwnedPartitions;
  /** False for a static member that will return. */
  protected isLeavingForGood = false;

  constructor(simulation: Simulation, process: number, what: string, options: MemberOptions) {
    super(simulation, process);
    const { groupId, topic, instanceId, owners } = options;
    this.instanceId = instanceId;
    this.name = `${what} ${process}${instanceId === null ? '' : ` (${instanceId})`}`;
    const { client } = this;
    const { cluster } = client;
    this.coordinator = new CoordinatorClient(cluster, CoordinatorType.GROUP, groupId);
    const coordinator = new CoordinatorClient(cluster, CoordinatorType.GROUP, groupId);
    const offsets = new GroupOffsets(coordinator, topic, () => this);
    this.partitions = new OwnedPartitions({ client, topic, owner: this, owners, offsets });
  }

  get owned(): readonly number[] {
    return this.partitions.indexes;
  }

  /**
   * Commits the positions and stops. The member also leaves the group, unless it is a static member that will return.
   */
  leave(isForGood: boolean): Promise<void> {
    this.isLeavingForGood = isForGood || this.instanceId === null;
    return this.stop();
  }

  abstract isOwnerAt(nowMs: number, groupEpoch: number): boolean;

  protected get nowMs(): number {
    return this.simulation.clock.monotonicMs();
  }
}
