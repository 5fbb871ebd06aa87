/** The records about executions that are stored in the state topic. */
import { type Clock, StateError, TimeSlice } from '@skarab/base';
import type { ExecutionLimits } from '../core/execution/move-admission.ts';
import type { ExecutionStatus } from '../core/execution/status.ts';
import type { Proposal } from '../core/proposal/proposal.ts';
import { type Lease, publishedStatus } from './lease.ts';
import type { StateStore } from './state-store.ts';

/** The stored record of the latest execution. */
export interface ExecutionRecord {
  readonly status: ExecutionStatus;
  readonly limits: ExecutionLimits;
  /** The number of records into which the proposal's JSON is split. */
  readonly parts: number;
  /** The final statuses of earlier executions, newest first. */
  readonly earlier: readonly ExecutionStatus[];
  /**
   * The brokers that earlier executions have removed. `demotedBrokers` are the brokers that earlier executions have
   * demoted. A broker is dropped from these lists when it is given replicas or leaders again.
   */
  readonly removedBrokers: readonly number[];
  readonly demotedBrokers: readonly number[];
}

const EXECUTION = 'execution';
const STOP = 'stop';
const MAX_EARLIER = 25;
/**
 * The number of characters in one record of a proposal. It stays far below `message.max.bytes`, even after JSON
 * escaping.
 */
const PART_LENGTH = 200_000;

export const latestExecution = (store: StateStore): ExecutionRecord | undefined => store.get(EXECUTION);

/**
 * Returns the status of the latest execution, including the progress that its rebalancer has published with the lease.
 */
export function latestStatus(store: StateStore): ExecutionStatus | undefined {
  const status = latestExecution(store)?.status;
  if (status?.state !== 'running') return status;
  const published = publishedStatus(store);
  const current = published?.id === status.id ? published : status;
  return { ...current, state: isStopRequested(store, status.id) ? 'stopping' : 'running' };
}

export const isStopRequested = (store: StateStore, id: string): boolean => store.get(STOP) === id;

export const requestStop = (store: StateStore, id: string): Promise<void> => store.put(STOP, id);

export const saveEnd = (lease: Lease, record: ExecutionRecord): Promise<void> => lease.put(EXECUTION, record);

/**
 * Stores a new execution. The proposal is written before the execution record, so that a crash never leaves an
 * execution without its proposal.
 *
 * @throws KafkaError
 */
export async function saveStart(
  lease: Lease,
  proposal: Proposal,
  status: ExecutionStatus,
  limits: ExecutionLimits,
): Promise<ExecutionRecord> {
  let parts = 0;
  for (const part of serializeProposal(proposal)) await lease.put(`proposal/${status.id}/${parts++}`, part);
  const previous = latestExecution(lease.store);
  const { operation, namedBrokers, brokers } = proposal;

  const listed = (kind: string, before: readonly number[] | undefined, field: 'replicas' | 'leaders'): number[] => {
    const gaining = brokers.filter((broker) => broker.after[field] > broker.before[field]).map(({ id }) => id);
    return [
      ...new Set([
        ...(before ?? []).filter((id) => !gaining.includes(id)),
        ...(operation === kind ? namedBrokers : []),
      ]),
    ];
  };

  const record: ExecutionRecord = {
    status,
    limits,
    parts,
    earlier:
      previous === undefined
        ? []
        : [{ ...previous.status, notes: previous.status.notes.slice(0, 3) }, ...previous.earlier].slice(0, MAX_EARLIER),
    removedBrokers: listed('remove-brokers', previous?.removedBrokers, 'replicas'),
    demotedBrokers: listed('demote-brokers', previous?.demotedBrokers, 'leaders'),
  };

  await lease.put(EXECUTION, record);
  await lease.store.deleteObsolete(
    (name) => name.startsWith('proposal/') && !name.startsWith(`proposal/${status.id}/`),
  );
  return record;
}

/**
 * Serializes a proposal as JSON lines, in chunks of `PART_LENGTH`. The first line is the proposal without its moves,
 * and each further line is one move.
 */
function* serializeProposal({ moves, ...head }: Proposal): Generator<string> {
  let text = `${JSON.stringify(head)}\n`;
  for (let next = 0; text !== ''; text = text.slice(PART_LENGTH)) {
    while (text.length <= PART_LENGTH && next < moves.length) text += `${JSON.stringify(moves[next++])}\n`;
    yield text.slice(0, PART_LENGTH);
  }
}

/**
 * Reads a stored proposal. If `hasMoves` is false, it reads only the first line, and returns no moves.
 *
 * @throws StateError if a part is missing.
 */
export async function loadProposal(
  store: StateStore,
  record: ExecutionRecord,
  clock: Clock,
  hasMoves = true,
): Promise<Proposal> {
  const slice = new TimeSlice(clock);
  const values: unknown[] = [];
  let rest = '';

  for (let part = 0; part < record.parts && (hasMoves || values.length === 0); part++) {
    const text = store.get<string>(`proposal/${record.status.id}/${part}`);
    if (text === undefined)
      throw new StateError(`The proposal of the execution ${record.status.id} is no longer stored`);
    const lines = (rest + text).split('\n');
    rest = lines.pop()!;
    for (const line of lines) values.push(JSON.parse(line));
    if (slice.isOver) await slice.renew();
  }

  return { ...(values[0] as Proposal), moves: hasMoves ? (values.slice(1) as Proposal['moves']) : [] };
}
