/** The response of `GET C/brokers`. `GET C/brokers/ID/configs` returns `{ configs: Config[] }`. */
export interface Brokers {
  readonly clusterId: string;
  readonly brokers: readonly BrokerRow[];
  readonly quorum: Quorum | undefined;
  /**
   * The user's authorized operations on the cluster. Changing ACLs, users and connectors, and rebalancing, need ALTER.
   * Changing quotas needs ALTER_CONFIGS.
   */
  readonly operations: readonly string[];
}

export interface BrokerRow {
  readonly id: number;
  readonly address: string;
  readonly rack: string | null;
  readonly isFenced: boolean;
  /** Whether the broker does not respond to the console, although it is not fenced. */
  readonly isSilent: boolean;
  readonly disks: readonly Disk[] | undefined;
}

export interface Disk {
  readonly path: string;
  readonly error: string | undefined;
  readonly totalBytes: number | undefined;
  readonly usableBytes: number | undefined;
  /** The total size of the replicas in this log directory. A directory that has failed reports none. */
  readonly size: number | undefined;
  readonly replicaCount: number | undefined;
}

export interface Quorum {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly members: readonly QuorumMember[];
}

export interface QuorumMember {
  readonly id: number;
  readonly role: 'leader' | 'follower' | 'observer';
  /** The number of offsets by which this member is behind the high watermark of the metadata log. */
  readonly lag: number;
  /** How long ago the member was last caught up; undefined if it never was. */
  readonly lagMs: number | undefined;
}

/** A row of `GET C/tiered-storage`, which returns a `Page` of the topics that use tiered storage. */
export interface TieredTopic {
  readonly name: string;
  /** The number of offsets that are only in remote storage. `localOffsets` is the number of offsets on local disks. */
  readonly remoteOffsets: number | undefined;
  readonly localOffsets: number | undefined;
  readonly localSize: number | undefined;
}

/**
 * A row of `GET C/acls`, which returns a `Page`. Its search matches principals and resources. `POST` creates the ACL
 * that is in the request body, and `DELETE` deletes that ACL.
 */
export interface AclRow {
  readonly principal: string;
  readonly host: string;
  readonly resourceType: string;
  readonly resourceName: string;
  readonly patternType: 'LITERAL' | 'PREFIXED';
  readonly operation: string;
  readonly permissionType: 'ALLOW' | 'DENY';
}

/**
 * A row of `GET C/users`, which returns a `Page`. `PUT C/users/NAME` takes `{ mechanism, password }`, and `DELETE`
 * removes all the user's SCRAM credentials.
 */
export interface UserRow {
  readonly name: string;
  /** The mechanisms for which the user has a credential: SCRAM-SHA-256, SCRAM-SHA-512, or both. */
  readonly mechanisms: readonly string[];
}

/**
 * A row of `GET C/quotas`, which returns a `Page`. `PUT C/quotas` takes one row, in which a null value removes that
 * quota.
 */
export interface QuotaRow {
  /** The quota entity. A null name stands for the default user, client ID or IP address. */
  readonly entity: {
    readonly user?: string | null | undefined;
    readonly clientId?: string | null | undefined;
    readonly ip?: string | null | undefined;
  };
  /** Maps Kafka's quota names, such as producer_byte_rate, to their limits. */
  readonly quotas: Readonly<Record<string, number | null>>;
}
