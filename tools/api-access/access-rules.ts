/**
 * The ACLs that each API needs, and a request that demonstrates it.
 *
 * The tests send these requests to Skarab and to JVM Kafka, and `npm run docs` renders the rules, so that the
 * documentation cannot be wrong. Allowed requests must not disturb the requests after them: they are rejected, only
 * validated, or name resources that do not exist.
 */
import { ApiKey } from '@skarab/protocol';
import { type BatchOptions, buildBatch } from '@skarab/records';
import type { AclOperation, ResourceType } from '@skarab/security';

export type Acl = `${AclOperation} ${ResourceType}`;
export type ListenerKind = 'broker' | 'controller';

/** The values from which the fields of a test request can be built. */
export interface RequestPlace {
  readonly listener: ListenerKind;
  /** ID of the topic `t`. */
  readonly topicId: string;
  /** A name that no other request uses. */
  readonly unique: string;
}

export interface AccessRule {
  readonly apiKey: number;
  /** The alternative sets of ACLs, any one of which permits the request. It is empty if the API needs none. */
  readonly needs: readonly (readonly Acl[])[];
  /** The requests that the rule is about, if not all of the API. */
  readonly when?: string;
  /** The only listener that the rule is about. */
  readonly on?: ListenerKind;
  /** The latest stable version by default. */
  readonly version?: number;
  /**
   * Fields of the request that differ from the default. Null if no request is sent, because the response says nothing
   * about authorization.
   */
  readonly fields: object | null | ((place: RequestPlace) => object);
}

type Options = Pick<AccessRule, 'when' | 'on' | 'version'>;

function rule(apiKey: number, needs: AccessRule['needs'], fields: AccessRule['fields'], options: Options = {}) {
  return { apiKey, needs, fields, ...options };
}

const TOPIC = 2;
const BROKER = 4;
const GROUP = 32;
const inT = { name: 't', partitions: [0] };
const member = { groupId: 'g', memberId: 'm', generationId: 1 };
const modernMember = { groupId: 'g', memberId: 'AAAAAAAAAAAAAAAAAAAAAQ', memberEpoch: 5 };
const producer = { transactionalId: 'x', producerId: 77n, producerEpoch: 0 };
const unknownNode = { brokerId: 77, brokerEpoch: 5n };
const anyAcl = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, principalFilter: 'User:none' };
const aclFilter = { ...anyAcl, hostFilter: null, operation: 1, permissionType: 1 };
const aclCreation = { resourceType: TOPIC, resourceName: 'none', resourcePatternType: 3, principal: 'User:none' };
const offset = { partitionIndex: 0, committedOffset: 0n, committedLeaderEpoch: -1, committedMetadata: null };
const fetched = { partition: 0, currentLeaderEpoch: -1, fetchOffset: 0n, lastFetchedEpoch: -1, logStartOffset: -1n };
const fetch = {
  topics: [{ topic: 't', partitions: [{ ...fetched, partitionMaxBytes: 1 }] }],
  maxBytes: 1,
  sessionEpoch: -1,
};
const topology = {
  epoch: 0,
  subtopologies: [
    {
      subtopologyId: '0',
      sourceTopics: ['t'],
      sourceTopicRegex: [],
      stateChangelogTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
      copartitionGroups: [],
    },
  ],
};
const describeConfigs = (resourceType: number, resourceName: string) => ({
  resources: [{ resourceType, resourceName, configurationKeys: ['retention.ms'] }],
});
const alterConfigs = (resourceType: number, resourceName: string) => ({
  validateOnly: true,
  resources: [{ resourceType, resourceName, configs: [] }],
});

const produce = (options: BatchOptions) => {
  const record = { timestamp: 0, key: null, value: Buffer.from('v') };
  const partitionData = [{ index: 0, records: buildBatch({ ...options, records: [record] }) }];
  return { acks: -1, timeoutMs: 5_000, topicData: [{ name: 't', partitionData }] };
};
const transactional = { producerId: 77, producerEpoch: 0, baseSequence: 0, isTransactional: true };

const records: readonly AccessRule[] = [
  rule(ApiKey.PRODUCE, [['WRITE TOPIC']], produce({}), { version: 12, when: 'without a transaction' }),
  rule(
    ApiKey.PRODUCE,
    [['WRITE TRANSACTIONAL_ID', 'WRITE TOPIC']],
    { ...produce(transactional), transactionalId: 'x' },
    { version: 11, when: 'in a transaction' },
  ),
  rule(ApiKey.FETCH, [['READ TOPIC']], fetch, { version: 12, on: 'broker', when: 'from consumers' }),
  rule(
    ApiKey.FETCH,
    [['CLUSTER_ACTION CLUSTER']],
    { ...fetch, replicaId: 1 },
    { version: 12, on: 'broker', when: 'from followers' },
  ),
  rule(ApiKey.FETCH, [['CLUSTER_ACTION CLUSTER']], {}, { on: 'controller' }),
  rule(ApiKey.LIST_OFFSETS, [['DESCRIBE TOPIC']], {
    replicaId: -1,
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1n }] }],
  }),
  rule(ApiKey.DELETE_RECORDS, [['DELETE TOPIC']], {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 0n }] }],
    timeoutMs: 5_000,
  }),
  rule(ApiKey.OFFSET_FOR_LEADER_EPOCH, [['DESCRIBE TOPIC'], ['CLUSTER_ACTION CLUSTER']], {
    topics: [{ topic: 't', partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }],
  }),
  rule(ApiKey.DESCRIBE_PRODUCERS, [['READ TOPIC']], { topics: [{ name: 't', partitionIndexes: [0] }] }),
];

const topics: readonly AccessRule[] = [
  rule(ApiKey.METADATA, [['DESCRIBE TOPIC']], { topics: [{ name: 't' }] }, { version: 9, when: 'for single topics' }),
  rule(ApiKey.METADATA, [['DESCRIBE TOPIC']], { topics: null }, { when: 'for all topics' }),
  rule(
    ApiKey.METADATA,
    [
      ['DESCRIBE TOPIC', 'CREATE TOPIC'],
      ['DESCRIBE TOPIC', 'CREATE CLUSTER'],
    ],
    ({ unique }: RequestPlace) => ({ topics: [{ name: unique }], allowAutoTopicCreation: true }),
    { version: 9, when: 'to create missing topics' },
  ),
  rule(ApiKey.DESCRIBE_TOPIC_PARTITIONS, [['DESCRIBE TOPIC']], {
    topics: [{ name: 't' }],
    responsePartitionLimit: 10,
  }),
  rule(ApiKey.CREATE_TOPICS, [['CREATE TOPIC'], ['CREATE CLUSTER']], {
    topics: [{ name: 'none', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 5_000,
    validateOnly: true,
  }),
  rule(
    ApiKey.DELETE_TOPICS,
    [['DELETE TOPIC'], ['DELETE CLUSTER']],
    { topicNames: ['none'], timeoutMs: 5_000 },
    { version: 5 },
  ),
  rule(ApiKey.CREATE_PARTITIONS, [['ALTER TOPIC']], {
    topics: [{ name: 't', count: 2, assignments: null }],
    timeoutMs: 5_000,
    validateOnly: true,
  }),
  rule(ApiKey.ELECT_LEADERS, [['ALTER CLUSTER']], { topicPartitions: [{ topic: 't', partitions: [0] }] }),
  rule(ApiKey.ALTER_PARTITION_REASSIGNMENTS, [['ALTER CLUSTER']], {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas: null }] }],
    timeoutMs: 5_000,
  }),
  rule(ApiKey.LIST_PARTITION_REASSIGNMENTS, [['DESCRIBE CLUSTER']], { topics: null }),
];

const groups: readonly AccessRule[] = [
  rule(
    ApiKey.OFFSET_COMMIT,
    [['READ GROUP', 'READ TOPIC']],
    { groupId: 'g', topics: [{ name: 't', partitions: [offset] }], generationIdOrMemberEpoch: -1 },
    { version: 9 },
  ),
  rule(
    ApiKey.OFFSET_FETCH,
    [['DESCRIBE GROUP', 'DESCRIBE TOPIC']],
    {
      groups: [{ groupId: 'g', memberId: null, memberEpoch: -1, topics: [{ name: 't', partitionIndexes: [0] }] }],
    },
    { version: 9 },
  ),
  rule(ApiKey.OFFSET_DELETE, [['DELETE GROUP', 'READ TOPIC']], {
    groupId: 'g',
    topics: [{ name: 't', partitions: [{ partitionIndex: 1 }] }],
  }),
  rule(ApiKey.FIND_COORDINATOR, [['DESCRIBE GROUP']], { coordinatorKeys: ['g'] }, { when: 'for groups' }),
  rule(
    ApiKey.FIND_COORDINATOR,
    [['DESCRIBE TRANSACTIONAL_ID']],
    { keyType: 1, coordinatorKeys: ['x'] },
    { when: 'for transactional IDs' },
  ),
  rule(
    ApiKey.FIND_COORDINATOR,
    [['CLUSTER_ACTION CLUSTER']],
    ({ topicId }: RequestPlace) => ({ keyType: 2, coordinatorKeys: [`g:${topicId}:0`] }),
    { when: 'for share partitions' },
  ),
  rule(ApiKey.JOIN_GROUP, [['READ GROUP']], {
    ...member,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: new Uint8Array() }],
  }),
  rule(ApiKey.HEARTBEAT, [['READ GROUP']], member),
  rule(ApiKey.LEAVE_GROUP, [['READ GROUP']], {
    groupId: 'g',
    members: [{ memberId: 'm', groupInstanceId: null, reason: null }],
  }),
  rule(ApiKey.SYNC_GROUP, [['READ GROUP']], { ...member, protocolType: 'consumer', protocolName: 'range' }),
  rule(ApiKey.DESCRIBE_GROUPS, [['DESCRIBE GROUP']], { groups: ['g'] }),
  rule(ApiKey.LIST_GROUPS, [['DESCRIBE GROUP'], ['DESCRIBE CLUSTER']], {}),
  rule(ApiKey.DELETE_GROUPS, [['DELETE GROUP']], { groupsNames: ['none'] }),
  rule(ApiKey.CONSUMER_GROUP_HEARTBEAT, [['READ GROUP', 'DESCRIBE TOPIC']], {
    ...modernMember,
    subscribedTopicNames: ['t'],
  }),
  rule(ApiKey.CONSUMER_GROUP_DESCRIBE, [['DESCRIBE GROUP']], { groupIds: ['none'] }),
  rule(ApiKey.STREAMS_GROUP_HEARTBEAT, [['READ GROUP', 'DESCRIBE TOPIC']], ({ unique }: RequestPlace) => ({
    ...modernMember,
    groupId: unique,
    memberEpoch: 0,
    rebalanceTimeoutMs: 10_000,
    topology,
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: 'p',
    clientTags: [],
  })),
  rule(ApiKey.STREAMS_GROUP_DESCRIBE, [['DESCRIBE GROUP']], { groupIds: ['none'] }),
  rule(ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, [['READ GROUP']], { groupId: 'g', memberId: 'm' }),
];

const shareTopic = ({ topicId }: RequestPlace) => ({ topicId, partitions: [] });
const shareState = { groupId: 'g' };

const shares: readonly AccessRule[] = [
  rule(ApiKey.SHARE_GROUP_HEARTBEAT, [['READ GROUP', 'DESCRIBE TOPIC']], {
    ...modernMember,
    subscribedTopicNames: ['t'],
  }),
  rule(ApiKey.SHARE_GROUP_DESCRIBE, [['DESCRIBE GROUP']], { groupIds: ['none'] }),
  rule(ApiKey.SHARE_FETCH, [['READ GROUP', 'READ TOPIC']], (place: RequestPlace) => ({
    ...modernMember,
    maxBytes: 1,
    maxRecords: 1,
    batchSize: 1,
    topics: [
      { ...shareTopic(place), partitions: [{ partitionIndex: 9, partitionMaxBytes: 0, acknowledgementBatches: [] }] },
    ],
  })),
  rule(ApiKey.SHARE_ACKNOWLEDGE, [['READ GROUP', 'READ TOPIC']], (place: RequestPlace) => ({
    ...modernMember,
    shareSessionEpoch: 1,
    topics: [shareTopic(place)],
  })),
  rule(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, [['DESCRIBE GROUP', 'DESCRIBE TOPIC']], {
    groups: [{ groupId: 'none', topics: [{ topicName: 't', partitions: [0] }] }],
  }),
  rule(ApiKey.ALTER_SHARE_GROUP_OFFSETS, [['READ GROUP', 'READ TOPIC']], {
    groupId: 'none',
    topics: [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 0n }] }],
  }),
  rule(ApiKey.DELETE_SHARE_GROUP_OFFSETS, [['DELETE GROUP', 'READ TOPIC']], {
    groupId: 'none',
    topics: [{ topicName: 't' }],
  }),
  rule(ApiKey.INITIALIZE_SHARE_GROUP_STATE, [['CLUSTER_ACTION CLUSTER']], (place: RequestPlace) => ({
    ...shareState,
    topics: [{ ...shareTopic(place), partitions: [{ partition: 0, stateEpoch: 0, startOffset: 0n }] }],
  })),
  rule(ApiKey.READ_SHARE_GROUP_STATE, [['CLUSTER_ACTION CLUSTER']], (place: RequestPlace) => ({
    ...shareState,
    topics: [{ ...shareTopic(place), partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  })),
  rule(ApiKey.WRITE_SHARE_GROUP_STATE, [['CLUSTER_ACTION CLUSTER']], (place: RequestPlace) => ({
    ...shareState,
    topics: [
      {
        ...shareTopic(place),
        partitions: [
          { partition: 0, stateEpoch: 0, leaderEpoch: 0, startOffset: 0n, deliveryCompleteCount: 0, stateBatches: [] },
        ],
      },
    ],
  })),
  rule(ApiKey.READ_SHARE_GROUP_STATE_SUMMARY, [['CLUSTER_ACTION CLUSTER']], (place: RequestPlace) => ({
    ...shareState,
    topics: [{ ...shareTopic(place), partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  })),
  rule(ApiKey.DELETE_SHARE_GROUP_STATE, [['CLUSTER_ACTION CLUSTER']], (place: RequestPlace) => ({
    ...shareState,
    topics: [{ ...shareTopic(place), partitions: [{ partition: 0 }] }],
  })),
];

const transactions: readonly AccessRule[] = [
  rule(
    ApiKey.INIT_PRODUCER_ID,
    [['WRITE TRANSACTIONAL_ID']],
    { transactionalId: 'x', transactionTimeoutMs: 10_000, producerId: -1n, producerEpoch: -1 },
    { version: 5, when: 'with a transactional ID' },
  ),
  rule(
    ApiKey.INIT_PRODUCER_ID,
    [['IDEMPOTENT_WRITE CLUSTER'], ['WRITE TOPIC']],
    { transactionalId: null, producerId: -1n, producerEpoch: -1 },
    { version: 5, when: 'without a transactional ID' },
  ),
  rule(
    ApiKey.ADD_PARTITIONS_TO_TXN,
    [['WRITE TRANSACTIONAL_ID', 'WRITE TOPIC']],
    { v3AndBelowTransactionalId: 'x', v3AndBelowProducerId: 77n, v3AndBelowTopics: [inT] },
    { version: 3, when: 'from producers, up to v3' },
  ),
  rule(
    ApiKey.ADD_PARTITIONS_TO_TXN,
    [['CLUSTER_ACTION CLUSTER']],
    { transactions: [{ ...producer, verifyOnly: true, topics: [inT] }] },
    { when: 'from brokers, from v4 on' },
  ),
  rule(ApiKey.ADD_OFFSETS_TO_TXN, [['WRITE TRANSACTIONAL_ID', 'READ GROUP']], { ...producer, groupId: 'g' }),
  rule(ApiKey.END_TXN, [['WRITE TRANSACTIONAL_ID']], producer),
  rule(
    ApiKey.TXN_OFFSET_COMMIT,
    [['WRITE TRANSACTIONAL_ID', 'READ GROUP', 'READ TOPIC']],
    { ...producer, groupId: 'g', generationId: 5, memberId: 'm', topics: [{ name: 't', partitions: [offset] }] },
    { version: 3 },
  ),
  rule(ApiKey.WRITE_TXN_MARKERS, [['ALTER CLUSTER'], ['CLUSTER_ACTION CLUSTER']], {
    markers: [
      {
        producerId: 77n,
        producerEpoch: 0,
        transactionResult: true,
        coordinatorEpoch: 0,
        transactionVersion: 0,
        topics: [{ name: 'none', partitionIndexes: [0] }],
      },
    ],
  }),
  rule(ApiKey.DESCRIBE_TRANSACTIONS, [['DESCRIBE TRANSACTIONAL_ID']], { transactionalIds: ['none'] }),
  rule(ApiKey.LIST_TRANSACTIONS, [['DESCRIBE TRANSACTIONAL_ID']], {}),
];

const configs: readonly AccessRule[] = [
  ...([ApiKey.ALTER_CONFIGS, ApiKey.INCREMENTAL_ALTER_CONFIGS] as const).flatMap((apiKey) => [
    rule(apiKey, [['ALTER_CONFIGS TOPIC']], alterConfigs(TOPIC, 't'), { when: 'for topics' }),
    rule(apiKey, [['ALTER_CONFIGS GROUP']], alterConfigs(GROUP, 'g'), { when: 'for groups' }),
    rule(apiKey, [['ALTER_CONFIGS CLUSTER']], alterConfigs(BROKER, ''), { when: 'for brokers' }),
  ]),
  rule(ApiKey.DESCRIBE_CONFIGS, [['DESCRIBE_CONFIGS TOPIC']], describeConfigs(TOPIC, 't'), { when: 'for topics' }),
  rule(ApiKey.DESCRIBE_CONFIGS, [['DESCRIBE_CONFIGS GROUP']], describeConfigs(GROUP, 'g'), { when: 'for groups' }),
  rule(ApiKey.DESCRIBE_CONFIGS, [['DESCRIBE_CONFIGS CLUSTER']], describeConfigs(BROKER, '1'), { when: 'for brokers' }),
  rule(ApiKey.LIST_CONFIG_RESOURCES, [['DESCRIBE_CONFIGS CLUSTER']], {}),
  rule(ApiKey.DESCRIBE_CLIENT_QUOTAS, [['DESCRIBE_CONFIGS CLUSTER']], {}),
  rule(ApiKey.ALTER_CLIENT_QUOTAS, [['ALTER_CONFIGS CLUSTER']], {
    entries: [
      {
        entity: [{ entityType: 'user', entityName: 'none' }],
        ops: [{ key: 'producer_byte_rate', value: 1, remove: false }],
      },
    ],
    validateOnly: true,
  }),
  rule(ApiKey.ALTER_REPLICA_LOG_DIRS, [['ALTER CLUSTER']], { dirs: [{ path: '/none', topics: [inT] }] }),
  rule(ApiKey.DESCRIBE_LOG_DIRS, [['DESCRIBE CLUSTER']], { topics: null }),
  rule(ApiKey.GET_TELEMETRY_SUBSCRIPTIONS, [], null),
  rule(ApiKey.PUSH_TELEMETRY, [], null),
  rule(ApiKey.UPDATE_FEATURES, [['ALTER CLUSTER']], {
    featureUpdates: [{ feature: 'none', maxVersionLevel: 1, upgradeType: 1 }],
    validateOnly: true,
  }),
];

const security: readonly AccessRule[] = [
  rule(ApiKey.SASL_HANDSHAKE, [], { mechanism: 'PLAIN' }),
  rule(ApiKey.SASL_AUTHENTICATE, [], {}),
  rule(ApiKey.API_VERSIONS, [], { clientSoftwareName: 'test', clientSoftwareVersion: '1' }),
  rule(ApiKey.DESCRIBE_ACLS, [['DESCRIBE CLUSTER']], aclFilter),
  rule(ApiKey.CREATE_ACLS, [['ALTER CLUSTER']], {
    creations: [{ ...aclCreation, host: '*', operation: 3, permissionType: 3 }],
  }),
  rule(ApiKey.DELETE_ACLS, [['ALTER CLUSTER']], { filters: [{ ...aclFilter, principalFilter: 'User:nobody' }] }),
  rule(ApiKey.CREATE_DELEGATION_TOKEN, [], { maxLifetimeMs: 60_000n }, { when: 'for the client itself' }),
  rule(
    ApiKey.CREATE_DELEGATION_TOKEN,
    [['CREATE_TOKENS USER']],
    { ownerPrincipalType: 'User', ownerPrincipalName: 'owner', maxLifetimeMs: 60_000n },
    { when: 'for other owners' },
  ),
  rule(ApiKey.RENEW_DELEGATION_TOKEN, [], { hmac: Buffer.from('none') }),
  rule(ApiKey.EXPIRE_DELEGATION_TOKEN, [], { hmac: Buffer.from('none') }),
  rule(
    ApiKey.DESCRIBE_DELEGATION_TOKEN,
    [['DESCRIBE DELEGATION_TOKEN'], ['DESCRIBE_TOKENS USER']],
    { owners: [{ principalType: 'User', principalName: 'owner' }] },
    { when: 'for other owners' },
  ),
  rule(ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS, [['DESCRIBE CLUSTER']], { users: [{ name: 'none' }] }),
  rule(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, [['ALTER CLUSTER']], { deletions: [{ name: 'none', mechanism: 1 }] }),
];

const cluster: readonly AccessRule[] = [
  rule(
    ApiKey.DESCRIBE_CLUSTER,
    [['DESCRIBE CLUSTER']],
    { includeClusterAuthorizedOperations: true },
    { on: 'broker', when: 'for the authorized operations' },
  ),
  rule(ApiKey.DESCRIBE_CLUSTER, [], {}, { on: 'broker', when: 'for the brokers' }),
  rule(ApiKey.DESCRIBE_CLUSTER, [['ALTER CLUSTER']], { endpointType: 2 }, { on: 'controller' }),
  rule(ApiKey.DESCRIBE_QUORUM, [['DESCRIBE CLUSTER']], {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  }),
  rule(ApiKey.UNREGISTER_BROKER, [['ALTER CLUSTER']], { brokerId: 77 }),
  rule(ApiKey.UNREGISTER_CONTROLLER, [['ALTER CLUSTER']], { controllerId: 77 }),
  rule(ApiKey.ADD_RAFT_VOTER, [['ALTER CLUSTER']], { clusterId: 'none', voterId: 77 }),
  rule(ApiKey.REMOVE_RAFT_VOTER, [['ALTER CLUSTER']], { clusterId: 'none', voterId: 77 }),
  ...[ApiKey.UPDATE_RAFT_VOTER, ApiKey.VOTE, ApiKey.BEGIN_QUORUM_EPOCH, ApiKey.END_QUORUM_EPOCH].map((apiKey) =>
    rule(apiKey, [['CLUSTER_ACTION CLUSTER']], { clusterId: 'none' }),
  ),
  rule(ApiKey.FETCH_SNAPSHOT, [['CLUSTER_ACTION CLUSTER']], { clusterId: 'none' }),
  rule(ApiKey.ENVELOPE, [['CLUSTER_ACTION CLUSTER']], { clientHostAddress: Buffer.of(127, 0, 0, 1) }),
  rule(ApiKey.BROKER_REGISTRATION, [['CLUSTER_ACTION CLUSTER']], { brokerId: 77, clusterId: 'none' }),
  ...[
    ApiKey.BROKER_HEARTBEAT,
    ApiKey.ALTER_PARTITION,
    ApiKey.ALLOCATE_PRODUCER_IDS,
    ApiKey.ASSIGN_REPLICAS_TO_DIRS,
  ].map((apiKey) => rule(apiKey, [['CLUSTER_ACTION CLUSTER']], unknownNode)),
  rule(ApiKey.CONTROLLER_REGISTRATION, [['CLUSTER_ACTION CLUSTER']], { controllerId: 77 }),
];

export const accessRules: readonly AccessRule[] = [
  ...records,
  ...topics,
  ...groups,
  ...shares,
  ...transactions,
  ...configs,
  ...security,
  ...cluster,
];
