/**
 * Encodes and decodes `.skarab_logs`, which records the size of each log in a directory at a clean shutdown. The next
 * start uses it to detect files that have disappeared.
 *
 * A log whose segment or `.txnindex` has disappeared still looks valid, because compaction leaves gaps too, and most
 * segments have no aborted transactions. JVM Kafka ignores `.skarab_logs` and does not update it. So the file counts
 * only if its broker epoch matches the one in `.kafka_cleanshutdown`.
 *
 * Example: `{"version":0,"brokerEpoch":17,"logs":{"orders-0":[1048576,34,0]}}`. The third number is unused.
 */
import { Buffer } from 'node:buffer';
import { FORMATS, parseVersioned } from '@skarab/base';
import { SUMMARIES_FILE } from './file-names.ts';
import type { LogState } from './log-state.ts';

const VERSION = FORMATS['log-sizes'].version;

export interface LogSummary {
  /** The total size of the `.log` files. */
  readonly logBytes: number;
  readonly txnIndexBytes: number;
}

export function summarize({ segments }: LogState): LogSummary {
  const txnIndexBytes = segments.all().reduce((sum, { txnIndex }) => sum + txnIndex.sizeInBytes, 0);
  return { logBytes: segments.sizeInBytes, txnIndexBytes };
}

export function encodeSummaries(brokerEpoch: number, logs: ReadonlyMap<string, LogSummary>): Uint8Array {
  const entries = Array.from(logs, ([name, log]) => [name, [log.logBytes, log.txnIndexBytes, 0]]);
  return Buffer.from(JSON.stringify({ version: VERSION, brokerEpoch, logs: Object.fromEntries(entries) }));
}

/**
 * Returns the summaries by log name. Returns an empty map if the file is damaged, or was written at a different
 * shutdown.
 *
 * @throws NewerFormatError
 */
export function decodeSummaries(
  bytes: Uint8Array | null,
  brokerEpoch: number,
  path = SUMMARIES_FILE,
): ReadonlyMap<string, LogSummary> {
  try {
    const found = parseVersioned<Record<string, unknown> | null>(
      'log-sizes',
      Buffer.from(bytes ?? []).toString(),
      path,
    );
    if (found?.['version'] !== VERSION || found['brokerEpoch'] !== brokerEpoch) return new Map();
    const entries = Object.entries(found['logs'] ?? {}).filter(([, sizes]) => isSummary(sizes));
    return new Map(entries.map(([name, [logBytes, txnIndexBytes]]) => [name, { logBytes, txnIndexBytes }]));
  } catch (error) {
    if (error instanceof SyntaxError) return new Map();
    throw error;
  }
}

function isSummary(value: unknown): boolean {
  return Array.isArray(value) && value.length === 3 && value.every(Number.isSafeInteger);
}
