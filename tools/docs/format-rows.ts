/** What docs/compatibility.md says of each format. It is not in `FORMATS`, so that no process has to load it. */
import type { FormatId } from '@skarab/base';

const CACHE = 'It is a cache.';
const NODE = 'The node does not start.';
const TASK = 'The task fails.';
const MEMBER = 'The member stops.';
const KAFKA = 'The `Kafka` is `NotReady`, and its pods keep running.';
const REQUEST = 'The request fails.';
const COMMANDS = '`skarab replicate` commands fail.';

/** Where the data is and where in it the version goes, and what a process does with a newer version. */
// biome-ignore format: one row for each format
export const FORMAT_ROWS: Readonly<Record<FormatId, readonly [place: string, ifNewer: string]>> = {
  'log-sizes': ['`.skarab_logs` in a log directory; field', NODE],
  'opening-time': ['`.skarab_opened` in a log directory; prefix', NODE],
  'missing-records': ['`missing-records` in the directory of a damaged log; field', NODE],
  'known-directories': ['`.skarab_directories` in the metadata log directory; field', NODE],
  'repair-report': ['a tagged field of DescribeLogDirs; field', 'The broker counts as unreachable for repairs.'],
  'committed-offset': ['`committed-offset` beside the metadata log; prefix', NODE],
  'advertised-addresses': ['`advertised-addresses` in a log directory; prefix', CACHE],
  'segment-manifest': ["Aiven's manifest with our checksums; field of the manifest, and of `crc32c`", 'Reads of the segment, audits and rebuilds fail.'],
  'remote-log-snapshot': ['`remote-log-metadata.N.snapshot`; two bytes after the checksum', CACHE],

  'streams-commit': ["our entries in Java's offset metadata, and in `__streams.times`; entry `#version`", MEMBER],
  'streams-records': ['our headers in changelogs and sorted repartition topics; header `__streams.version`', MEMBER],
  'streams-assignment': ['subscriptions and assignments of a classic group; field', MEMBER],
  'streams-state': ["a task's SQLite file; `user_version`", CACHE],

  'encrypted-secret': ["values in Connect's config topic; prefix after `skarab-encrypted:`", 'The connector fails.'],
  'postgres-source-offset': ["our fields in Debezium's offset; field", TASK],
  'postgres-sink-offsets': ["the table `skarab_sink_offsets`; prefix of the table's comment", 'The task does not start.'],
  'iceberg-offsets': ['table properties `skarab.connect.offsets.*`; field', TASK],
  'iceberg-backfill': ['table properties `skarab.connect.backfill.*`; field', TASK],
  'iceberg-receipts': ["metadata of the consumer group's offsets; field", TASK],
  's3-plan': ['objects below `_plans`; field', TASK],

  'offset-map': ['`mm2-offset-map.A.internal`; field of the key', `Translation stops, and ${COMMANDS}`],
  'checkpoint-origin': ["the header `skarab` of MirrorMaker's checkpoints; field", `Translation stops, and ${COMMANDS}`],
  'flow-state': ['`mm2-state.A.internal`; field', `The tasks fail, and ${COMMANDS}`],
  'flow-gaps': ['`mm2-gaps.A.internal`; field', COMMANDS],
  'mirror-offset': ["our fields in MirrorMaker's source offsets; field", TASK],

  'registry-epoch': ["the offset metadata of Schema Registry's group; field", 'The node cannot be the leader. Changes fail while it is elected.'],
  'forwarded-caller': ['the header `x-skarab-caller` between nodes; prefix', REQUEST],
  'idempotency-keys': ['`_skarab_idempotency_keys`; field of an object in place of the array', 'Requests with a key fail.'],
  'gateway-messages': ['`_skarab_gateway_messages`; field', REQUEST],
  'gateway-cursor': ['event IDs and cursors that clients keep; prefix', REQUEST],
  'redrive-ledger': ['`__skarab-redrive-TOPIC`; prefix of the key', 'The redrive fails.'],
  'rebalancer-state': ['`__skarab_rebalancer`; field', 'No execution starts or continues.'],
  'rebalance-plan': ['files of `skarab rebalance --save`; field', 'The command fails.'],

  'cluster-state': ['the ConfigMap `NAME-kafka-state`, and its copy on each PVC; field', KAFKA],
  'ca-state': ['`ca-state.json` in a Secret; field', KAFKA],
  'pod-template': ["`pod-template.json` in a node's ConfigMap; field", KAFKA],
  'user-grants': ['the ConfigMap `NAME-kafka-users`; field', 'The `KafkaUser` is `NotReady`.'],
  'rebalance-preconditions': ['the ConfigMap of a `KafkaRebalance`; field', CACHE],
};
