/**
 * Values for fields: plausible ones, with which a request gets past the first checks, and extreme ones.
 */
import { Buffer } from 'node:buffer';
import type { Random } from '@skarab/base';

/** Topics that requests may create, change and delete. */
export const TOPICS = ['t0', 't1', 't2', 't3'];
export const INTERNAL_TOPICS = [
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
  '__cluster_metadata',
];
const GROUPS = ['g0', 'g1', 'g2', 'g3'];
const TRANSACTIONS = ['x0', 'x1', 'x2'];
const MEMBERS = ['m0', 'm1', 'm2', ''];
const TOPIC_CONFIGS = [
  'retention.ms',
  'retention.bytes',
  'segment.bytes',
  'segment.ms',
  'cleanup.policy',
  'min.insync.replicas',
  'max.message.bytes',
  'compression.type',
  'flush.messages',
  'index.interval.bytes',
  'segment.index.bytes',
  'message.timestamp.type',
  'file.delete.delay.ms',
  'delete.retention.ms',
  'segment.jitter.ms',
  'min.cleanable.dirty.ratio',
  'consumer.session.timeout.ms',
  'share.record.lock.duration.ms',
  'log.cleaner.threads',
  'num.io.threads',
  'interval.ms',
];
const CONFIG_VALUES = [
  '0',
  '1',
  '-1',
  '1000',
  '1048576',
  '2147483647',
  '9223372036854775807',
  '9223372036854775808',
  '1e400',
  'NaN',
  '',
  'compact',
  'delete',
  'compact,delete',
  'lz4',
  'zstd',
  'CreateTime',
  'LogAppendTime',
  '0.5',
  'true',
  '*',
  'x'.repeat(40_000),
];

/** Plausible values by `Struct.field`; the first match applies. */
const PLAUSIBLE: readonly (readonly [RegExp, readonly unknown[]])[] = [
  [/(ConfigsResource|Configs?|CreatableTopicConfig)\.(name|configurationKeys)$/, TOPIC_CONFIGS],
  [/(Config|Configs)\.value$/, CONFIG_VALUES],
  [/Protocol\.name$/, ['range', 'roundrobin', 'cooperative-sticky']],
  [/Listener\.name$/, ['PLAINTEXT', 'CONTROLLER']],
  [
    /Feature\.name$|\.feature$/,
    ['metadata.version', 'kraft.version', 'group.version', 'transaction.version', 'share.version'],
  ],
  [
    /\.(name|topic|topicName|topicNames|subscribedTopicNames|sourceTopics|repartitionSinkTopics)$/,
    [...TOPICS, ...INTERNAL_TOPICS],
  ],
  [/\.resourceName(Filter)?$/, [...TOPICS, ...GROUPS, '1', '2', '']],
  [/\.(groupId|groups|groupIds|groupsNames|coordinatorKeys)$/, GROUPS],
  [/\.key$/, ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', ...GROUPS, ...TRANSACTIONS]],
  [/ransactionalIds?$/, TRANSACTIONS],
  [/\.memberId$/, MEMBERS],
  [/nstanceId$/, [null, 'i0', 'i1']],
  [/\.protocolType$/, ['consumer', 'connect']],
  [/\.protocolName$/, ['range']],
  [/\.entityType$/, ['user', 'client-id', 'ip', 'group']],
  [/\.(host|hostFilter)$/, ['127.0.0.1', '*', 'localhost']],
  [/rincipal(Filter|Name)?$/, ['User:a', 'User:*', 'a', null]],
  [/Regex$|Pattern$/, ['t.*', '(a+)+$', '[', '.*', '(?i)T0', '\\p{L}+', 't0|t1']],
  [/\.serverAssignor$/, [null, 'uniform', 'range', 'none']],
  [/\.(statesFilter|stateFilters)$/, ['Stable', 'Empty', 'Ongoing', 'nonsense']],
  [/\.typesFilter$/, ['classic', 'consumer', 'share', 'streams']],
  [/\.mechanism$/, ['PLAIN', 'SCRAM-SHA-256', 'GSSAPI', 1, 2]],
  [/\.clusterId$/, [null, 'another']],
  [
    /(brokerIds?|replicaId|voterId|leaderId|candidateId|controllerId|replicas|newIsr|preferredSuccessors)$/,
    [1, 2, 3, -1],
  ],
  [/\.(partition|partitions|index|partitionIndex|partitionIndexes)$/, [0, 0, 1, 2, 3]],
  [/\.(numPartitions|count)$/, [1, 2, 3, 5, -1]],
  [/\.replicationFactor$/, [1, 1, -1, 3]],
  [/\.acks$/, [-1, 1, 1, 0]],
  [/\.(timeoutMs|maxWaitMs)$/, [0, 10, 100]],
  [/TimeoutMs$/, [6000, 10_000, 30_000]],
  [/(Bytes|batchSize|maxRecords)$/, [0, 1, 1000, 1 << 20]],
  [/(TypeFilter|resourceType|resourcePatternType|operation|permissionType|Type)$/i, [0, 1, 2, 3, 4, 8, 16, 32]],
  [/\.durationFilter$/, [-1n, 0n]],
  [/\.timestamp$/, [-1n, -2n, -3n, -4n, -5n, -6n, 0n]],
];

/** Returns a plausible value for `path` (`Struct.field`), or undefined if none is defined. */
export function plausible(path: string, type: string, random: Random): unknown {
  const values = PLAUSIBLE.find(([pattern]) => pattern.test(path))?.[1].filter((value) => fits(value, type));
  return values === undefined || values.length === 0 ? undefined : values[random.int(values.length)];
}

/** Whether a plausible value names a topic, group, transaction or member. */
export function isName(value: unknown): boolean {
  return (
    typeof value === 'string' && [...TOPICS, ...INTERNAL_TOPICS, ...GROUPS, ...TRANSACTIONS, ...MEMBERS].includes(value)
  );
}

const RANGES: Readonly<Record<string, readonly [number, number]>> = {
  int8: [-0x80, 0x7f],
  int16: [-0x8000, 0x7fff],
  uint16: [0, 0xffff],
  int32: [-0x80000000, 0x7fffffff],
  uint32: [0, 0xffffffff],
};

function fits(value: unknown, type: string): boolean {
  if (type === 'string') return typeof value === 'string' || value === null;
  if (type === 'int64') return typeof value === 'bigint';
  const [low, high] = RANGES[type] ?? [1, 0];
  return typeof value === 'number' && value >= low && value <= high;
}

const STRINGS = [
  '',
  '.',
  '..',
  '/',
  '\u0000',
  'a/b',
  '../../etc',
  'a b',
  '*',
  'größe',
  '漢字',
  '🪲',
  '\uffff',
  'a,b',
  '-1',
  'null',
  '__proto__',
  'constructor',
  'x'.repeat(249),
  'x'.repeat(250),
  'x'.repeat(255),
  'x'.repeat(32_767),
  'ü'.repeat(16_383),
  '\u0000'.repeat(300),
];
const NUMBERS = [
  0,
  -1,
  1,
  2,
  -2,
  127,
  128,
  10_001,
  2 ** 15 - 1,
  2 ** 15,
  65_535,
  2 ** 30,
  2 ** 31 - 1,
  -(2 ** 31),
  -(2 ** 15),
  2 ** 32 - 1,
];
const LONGS = [
  0n,
  -1n,
  1n,
  -2n,
  2n ** 31n - 1n,
  2n ** 31n,
  2n ** 53n - 1n,
  2n ** 53n,
  2n ** 63n - 1n,
  2n ** 63n - 2n,
  -(2n ** 63n),
];
const DOUBLES = [
  0,
  -0,
  -1,
  0.5,
  1e6,
  5e-324,
  Number.MAX_VALUE,
  Number.POSITIVE_INFINITY,
  Number.NEGATIVE_INFINITY,
  Number.NaN,
];

const one = <T>(values: readonly T[], random: Random): T => values[random.int(values.length)]!;

/** Returns a value at a limit of the type. */
export function boundary(type: string, random: Random): unknown {
  switch (type) {
    case 'bool':
      return random.int(2) === 1;
    case 'string':
      return one(STRINGS, random);
    case 'int64':
      return one(LONGS, random);
    case 'float64':
      return one(DOUBLES, random);
    case 'uuid':
      return one(
        ['AAAAAAAAAAAAAAAAAAAAAA', 'AAAAAAAAAAAAAAAAAAAAAQ', '_____________________w', 'c29tZXRoaW5nIGVsc2UhIQ'],
        random,
      );
    case 'bytes':
    case 'records':
      return Buffer.from(random.bytes(one([0, 1, 4, 16, 61, 300], random)));
    default:
      return one(
        NUMBERS.filter((value) => fits(value, type)),
        random,
      );
  }
}
