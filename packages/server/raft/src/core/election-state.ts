/**
 * The persistent election state of a replica, and its encoding as the single JSON line of `quorum-state`.
 *
 * Format version 0 is used with `kraft.version` 0. Format version 1 is used from `kraft.version` 1 on. It adds the
 * directory ID of the replica that was voted for, and drops the list of voters. The keys are in the same order as in
 * JVM Kafka, so the files are byte-identical.
 * Source: org.apache.kafka.raft.ElectionState, FileQuorumStateStore, QuorumStateData.
 */
import { CorruptDataError, isUuid, UnknownFormatError, ZERO_UUID } from '@skarab/base';
import type { ReplicaKey } from './replica-key.ts';

/** File name in the directory of the metadata log. */
export const QUORUM_STATE_FILE = 'quorum-state';

/** The newest known epoch, its leader, and the replica that this node voted for in it. */
export interface ElectionState {
  readonly epoch: number;
  readonly leaderId: number | null;
  readonly votedKey: ReplicaKey | null;
}

const NONE = -1;

/** Encodes the content of `quorum-state`. Only format version 0 contains `voterIds`. */
export function encodeElectionState(state: ElectionState, kraftVersion: number, voterIds: readonly number[]): string {
  const leaderId = state.leaderId ?? NONE;
  const votedId = state.votedKey?.id ?? NONE;
  if (kraftVersion === 0) {
    return JSON.stringify({
      clusterId: '',
      leaderId,
      leaderEpoch: state.epoch,
      votedId,
      appliedOffset: 0,
      currentVoters: voterIds.map((voterId) => ({ voterId })),
      data_version: 0,
    });
  }
  const votedDirectoryId = state.votedKey?.directoryId ?? ZERO_UUID;
  return JSON.stringify({ leaderId, leaderEpoch: state.epoch, votedId, votedDirectoryId, data_version: 1 });
}

/**
 * Decodes the content of `quorum-state`.
 *
 * @throws CorruptDataError if the content is malformed.
 */
export function decodeElectionState(text: string, file = QUORUM_STATE_FILE): ElectionState {
  const fields = parseObject(text, file);
  const version = integer(fields, 'data_version', file);
  if (version !== 0 && version !== 1) {
    throw new UnknownFormatError(`unsupported data_version ${version}`, { file });
  }
  const leaderId = integer(fields, 'leaderId', file);
  const votedId = integer(fields, 'votedId', file);
  const directory = version === 1 ? fields['votedDirectoryId'] : ZERO_UUID;
  if (typeof directory !== 'string' || !isUuid(directory)) {
    throw new CorruptDataError('missing votedDirectoryId', { file });
  }
  return {
    epoch: integer(fields, 'leaderEpoch', file),
    leaderId: leaderId === NONE ? null : leaderId,
    votedKey: votedId === NONE ? null : { id: votedId, directoryId: directory === ZERO_UUID ? null : directory },
  };
}

function parseObject(text: string, file: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text.split('\n', 1)[0] ?? '');
  } catch (cause) {
    throw new CorruptDataError(text === '' ? 'the file is empty' : 'invalid JSON', { file, cause });
  }
  if (typeof value !== 'object' || value === null) throw new CorruptDataError('not a JSON object', { file });
  return value as Record<string, unknown>;
}

function integer(fields: Record<string, unknown>, name: string, file: string): number {
  const value = fields[name];
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) {
    throw new CorruptDataError(`missing ${name}`, { file });
  }
  return value;
}
