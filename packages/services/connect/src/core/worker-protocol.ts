/**
 * What workers exchange in JoinGroup and SyncGroup. Source: ConnectProtocol, IncrementalCooperativeConnectProtocol;
 * KIP-415, KIP-507.
 */
import { Reader, Writer } from '@skarab/protocol';
import type { Job } from './job.ts';

/** The rebalance protocol names. Each name's index is its protocol version. */
export const PROTOCOL_NAMES = ['default', 'compatible', 'sessioned'] as const;
export const EAGER = 0;
export const SESSIONED = 2;

export interface Assignment {
  readonly version: number;
  /**
   * Whether the leader assigned nothing, because it is behind another worker in reading the config topic
   * (CONFIG_MISMATCH).
   */
  readonly isMismatch: boolean;
  /** The leader's member ID. */
  readonly leader: string;
  readonly leaderUrl: string;
  /** The config topic offset on which the assignment is based. */
  readonly offset: number;
  /**
   * The assigned jobs. With the eager protocol, these are all of the worker's jobs. With the cooperative protocols,
   * they are only the newly assigned ones.
   */
  readonly jobs: readonly Job[];
  readonly revoked: readonly Job[];
  /** The time after which the workers must rejoin for a scheduled rebalance, or 0 if none is scheduled. */
  readonly delayMs: number;
}

export interface WorkerMetadata {
  readonly version: number;
  readonly url: string;
  /** The config topic offset up to which the worker has read. */
  readonly offset: number;
  /** The worker's current assignment, listing all jobs that it still runs. The eager protocol omits it. */
  readonly assignment: Assignment | undefined;
}

export function encodeMetadata({ version, url, offset, assignment }: WorkerMetadata): Uint8Array {
  const writer = new Writer();
  writer.int16(version);
  writer.string(url, false);
  writer.int64(BigInt(offset));
  if (version !== EAGER)
    writer.nullableBytes(assignment === undefined ? null : encodeAssignment({ ...assignment, version }), false);
  return writer.toBytes();
}

/**
 * Decodes a worker's JoinGroup metadata.
 *
 * @throws ProtocolError
 */
export function decodeMetadata(bytes: Uint8Array): WorkerMetadata {
  const reader = new Reader(bytes);
  const version = reader.int16();
  const url = reader.string(false);
  const offset = Number(reader.int64());
  const owned = reader.remaining > 0 ? reader.nullableBytes(false) : null;
  return { version, url, offset, assignment: owned === null ? undefined : decodeAssignment(owned) };
}

export function encodeAssignment(assignment: Assignment): Uint8Array {
  const writer = new Writer();
  writer.int16(assignment.version);
  writer.int16(assignment.isMismatch ? 1 : 0);
  writer.string(assignment.leader, false);
  writer.string(assignment.leaderUrl, false);
  writer.int64(BigInt(assignment.offset));
  writeJobs(writer, assignment.jobs);
  if (assignment.version !== EAGER) {
    writeJobs(writer, assignment.revoked);
    writer.int32(assignment.delayMs);
  }
  return writer.toBytes();
}

/**
 * Decodes a SyncGroup assignment.
 *
 * @throws ProtocolError
 */
export function decodeAssignment(bytes: Uint8Array): Assignment {
  const reader = new Reader(bytes);
  return {
    version: reader.int16(),
    isMismatch: reader.int16() !== 0,
    leader: reader.string(false),
    leaderUrl: reader.string(false),
    offset: Number(reader.int64()),
    jobs: readJobs(reader),
    revoked: reader.remaining > 0 ? readJobs(reader) : [],
    delayMs: reader.remaining > 0 ? reader.int32() : 0,
  };
}

function writeJobs(writer: Writer, jobs: readonly Job[]): void {
  const byConnector = Map.groupBy(jobs, ({ connector }) => connector);
  writer.arrayLength(byConnector.size, false);
  for (const [connector, ofConnector] of byConnector) {
    const tasks = ofConnector.map(({ task }) => task);
    writer.string(connector, false);
    writer.int32Array(tasks, false);
  }
}

function readJobs(reader: Reader): Job[] {
  const jobs: Job[] = [];
  for (let left = reader.int32(); left > 0; left--) {
    const connector = reader.string(false);
    for (const task of reader.int32Array(false)) jobs.push({ connector, task });
  }
  return jobs;
}
