/**
 * Excludes requests that would legitimately break what a run checks. The README lists the reasons.
 */
import { ApiKey } from '@skarab/protocol';
import type { FuzzRequest } from './fuzz-request.ts';
import { INTERNAL_TOPICS } from './values.ts';

/** APIs that change or delete topics. */
const CHANGES_TOPICS: readonly number[] = [
  ApiKey.DELETE_TOPICS,
  ApiKey.DELETE_RECORDS,
  ApiKey.CREATE_PARTITIONS,
  ApiKey.ALTER_PARTITION_REASSIGNMENTS,
  ApiKey.ALTER_CONFIGS,
  ApiKey.INCREMENTAL_ALTER_CONFIGS,
];
/** APIs of quorum elections. */
const OF_QUORUM: readonly number[] = [ApiKey.VOTE, ApiKey.BEGIN_QUORUM_EPOCH, ApiKey.END_QUORUM_EPOCH];
/** A running cluster has passed this epoch. */
const LAST_PAST_EPOCH = 0;
/** APIs that register nodes or report their state. */
const OF_NODES: readonly number[] = [
  ApiKey.BROKER_REGISTRATION,
  ApiKey.BROKER_HEARTBEAT,
  ApiKey.UNREGISTER_BROKER,
  ApiKey.CONTROLLER_REGISTRATION,
  ApiKey.UNREGISTER_CONTROLLER,
];
const LIVE_IDS: readonly unknown[] = [1, 2, 3];

export function isExcluded({ apiKey, message }: FuzzRequest): boolean {
  if (OF_QUORUM.includes(apiKey)) return hasField(message, /Epoch$/, (epoch) => !isPast(epoch));
  if (OF_NODES.includes(apiKey)) return hasField(message, /^(broker|controller)Id$/, (id) => LIVE_IDS.includes(id));
  if (CHANGES_TOPICS.includes(apiKey)) return mentions(message, INTERNAL_TOPICS);
  // A default quota also applies to the application.
  if (apiKey === ApiKey.ALTER_CLIENT_QUOTAS) return JSON.stringify(message, plain).includes('"entityName":null');
  return false;
}

const isPast = (epoch: unknown): boolean => epoch === null || (typeof epoch === 'number' && epoch <= LAST_PAST_EPOCH);

function hasField(value: unknown, name: RegExp, isMeant: (value: unknown) => boolean): boolean {
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return false;
  return Object.entries(value).some(
    ([key, each]) => (name.test(key) && isMeant(each)) || hasField(each, name, isMeant),
  );
}

function mentions(value: unknown, names: readonly string[]): boolean {
  if (typeof value === 'string') return names.includes(value);
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return false;
  return Object.values(value).some((each) => mentions(each, names));
}

const plain = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);
