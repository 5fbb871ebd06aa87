/**
 * Every format of Skarab's own that outlives a process, or passes between two processes. docs/compatibility.md is
 * generated from this table, and each entry needs a sample in tests/formats.
 */

export interface Format {
  /** What error messages and the manual call the format. */
  readonly title: string;
  /** The version that this build writes, and the highest that it reads. */
  readonly version: number;
  /** Where the data is, and where in it the version goes. */
  readonly place: string;
  /** What a process does with a newer version. `cache` means that it discards the data, and builds it again. */
  readonly ifNewer: string;
}

const format = (title: string, version: number, place: string, ifNewer: string): Format => ({
  title,
  version,
  place,
  ifNewer,
});

const NODE = 'The node does not start.';
const TASK = 'The task fails.';
const MEMBER = 'The member stops.';
const KAFKA = 'The `Kafka` is `NotReady`, and its pods keep running.';
const REQUEST = 'The request fails.';
const COMMANDS = '`skarab replicate` commands fail.';

// biome-ignore format: one row for each format
export const FORMATS = {
  'log-sizes': format('log sizes', 0, '`.skarab_logs` in a log directory; field', NODE),
  'opening-time': format('opening time', 1, '`.skarab_opened` in a log directory; prefix', NODE),
  'committed-offset': format('committed metadata offset', 1, '`committed-offset` beside the metadata log; prefix', NODE),
  'advertised-addresses': format('advertised addresses', 1, '`advertised-addresses` in a log directory; prefix', 'cache'),
  'segment-manifest': format('segment manifest', 1, "Aiven's manifest with our checksums; field of the manifest, and of `crc32c`", 'Reads of the segment, audits and rebuilds fail.'),
  'remote-log-snapshot': format('remote log snapshot', 1, '`remote-log-metadata.N.snapshot`; two bytes after the checksum', 'cache'),

  'streams-commit': format('streams commit metadata', 1, "our entries in Java's offset metadata, and in `__streams.times`; entry `#version`", MEMBER),
  'streams-records': format('streams records', 1, 'our headers in changelogs and sorted repartition topics; header `__streams.version`', MEMBER),
  'streams-assignment': format('streams assignment', 1, 'subscriptions and assignments of a classic group; field', MEMBER),
  'streams-state': format('streams local state', 1, "a task's SQLite file; `user_version`", 'cache'),

  'encrypted-secret': format('encrypted secret', 1, "values in Connect's config topic; prefix after `skarab-encrypted:`", 'The connector fails.'),
  'postgres-source-offset': format('PostgreSQL source offset', 1, "our fields in Debezium's offset; field", TASK),
  'postgres-sink-offsets': format('PostgreSQL sink offsets', 1, "the table `skarab_sink_offsets`; prefix of the table's comment", 'The task does not start.'),
  's3-plan': format('S3 upload plan', 1, 'objects below `_plans`; field', TASK),

  'offset-map': format('offset map', 1, '`mm2-offset-map.A.internal`; field of the key', `Translation stops, and ${COMMANDS}`),
  'checkpoint-origin': format('checkpoint origin', 1, "the header `skarab` of MirrorMaker's checkpoints; field", `Translation stops, and ${COMMANDS}`),
  'flow-state': format('flow state', 1, '`mm2-state.A.internal`; field', `The tasks fail, and ${COMMANDS}`),
  'flow-gaps': format('replication gaps', 1, '`mm2-gaps.A.internal`; field', COMMANDS),
  'mirror-offset': format('replication offset', 1, "our fields in MirrorMaker's source offsets; field", TASK),

  'registry-epoch': format('registry writer epoch', 1, "the offset metadata of Schema Registry's group; field", 'The node cannot be the leader. Changes fail while it is elected.'),
  'forwarded-caller': format('forwarded caller', 1, 'the header `x-skarab-caller` between nodes; prefix', REQUEST),
  'idempotency-keys': format('idempotency keys', 1, '`_skarab_idempotency_keys`; field of an object in place of the array', 'Requests with a key fail.'),
  'gateway-messages': format('gateway messages', 1, '`_skarab_gateway_messages`; field', REQUEST),
  'gateway-cursor': format('stream cursor', 1, 'event IDs and cursors that clients keep; prefix', REQUEST),
  'redrive-ledger': format('redrive ledger', 1, '`__skarab-redrive-TOPIC`; prefix of the key', 'The redrive fails.'),
  'rebalancer-state': format('rebalancer state', 1, '`__skarab_rebalancer`; field', 'No execution starts or continues.'),
  'rebalance-plan': format('rebalance plan', 1, 'files of `skarab rebalance --save`; field', 'The command fails.'),

  'cluster-state': format('cluster state', 1, 'the ConfigMap `NAME-kafka-state`, and its copy on each PVC; field', KAFKA),
  'ca-state': format('CA state', 1, '`ca-state.json` in a Secret; field', KAFKA),
  'pod-template': format('pod template', 1, "`pod-template.json` in a node's ConfigMap; field", KAFKA),
  'user-grants': format('user grants', 1, 'the ConfigMap `NAME-kafka-users`; field', 'The `KafkaUser` is `NotReady`.'),
  'rebalance-preconditions': format('rebalance preconditions', 1, 'the ConfigMap of a `KafkaRebalance`; field', 'cache'),
} as const;

export type FormatId = keyof typeof FORMATS;
