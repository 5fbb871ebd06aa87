/** The records about executions that are stored in the state topic. */
import { type Clock, StateError, TimeSlice } from '@skarab/base';
import type { ExecutionLimits } from '../core/execution/move-admission.ts';
import type { ExecutionStatus } from '../core/execution/status.ts';
import type { Adjustment } from '../core/execution-settings.ts';
import type { Proposal, RememberedBrokers } from '../core/proposal/proposal.ts';
import { NONE_REMEMBERED, rememberAfter } from '../core/proposal/remembered-brokers.ts';
import { type Lease, type LeaseStore, publishedStatus } from './lease.ts';

/** The stored record of the latest execution. */
export interface ExecutionRecord extends RememberedBrokers {
  readonly status: ExecutionStatus;
  readonly limits: ExecutionLimits;
  /** The number of records into which the proposal's JSON is split. */
  readonly parts: number;
  /** The final statuses of earlier executions, newest first. */
  readonly earlier: readonly ExecutionStatus[];
}

const EXECUTION = 'execution';
const STOP = 'stop';
const ADJUSTMENT = 'adjustment';
const FORGOTTEN = 'forgotten';
const MAX_EARLIER = 25;
/**
 * The number of characters in one record of a proposal. It stays far below `message.max.bytes`, even after JSON
 * escaping.
 */
const PART_LENGTH = 200_000;

/** Returns the record of the latest execution, without the brokers that have been forgotten since. */
export function latestExecution(store: LeaseStore): ExecutionRecord | undefined {
  const record = store.get<ExecutionRecord>(EXECUTION);
  const forgotten = record && forgottenOf(store, record.status.id);
  if (record === undefined || forgotten === undefined) return record;
  return {
    ...record,
    removedBrokers: record.removedBrokers.filter((id) => !forgotten.removedBrokers.includes(id)),
    demotedBrokers: record.demotedBrokers.filter((id) => !forgotten.demotedBrokers.includes(id)),
  };
}

function forgottenOf(store: LeaseStore, id: string): RememberedBrokers | undefined {
  const stored = store.get<RememberedBrokers & { id: string }>(FORGOTTEN);
  return stored?.id === id ? stored : undefined;
}

/** Forgets brokers that the execution `id` remembers. This has a record of its own, so that it needs no lease. */
export function forgetBrokers(store: LeaseStore, id: string, brokers: RememberedBrokers): Promise<void> {
  const before = forgottenOf(store, id) ?? NONE_REMEMBERED;
  const merge = (field: keyof RememberedBrokers): number[] => [...new Set([...before[field], ...brokers[field]])];
  return store.put(FORGOTTEN, { id, removedBrokers: merge('removedBrokers'), demotedBrokers: merge('demotedBrokers') });
}

/**
 * Returns the status of the latest execution, including the progress that its rebalancer has published with the lease.
 */
export function latestStatus(store: LeaseStore): ExecutionStatus | undefined {
  const status = latestExecution(store)?.status;
  if (status?.state !== 'running') return status;
  const published = publishedStatus(store);
  const current = published?.id === status.id ? published : status;
  return { ...current, state: isStopRequested(store, status.id) ? 'stopping' : 'running' };
}

export const isStopRequested = (store: LeaseStore, id: string): boolean => store.get(STOP) === id;

export const requestStop = (store: LeaseStore, id: string): Promise<void> => store.put(STOP, id);

function adjustmentOf(store: LeaseStore, id: string): Adjustment {
  const stored = store.get<{ id: string; limits: Adjustment }>(ADJUSTMENT);
  return stored?.id === id ? stored.limits : {};
}

/** Returns an execution's limits, including the changes since its start. */
export const currentLimits = (store: LeaseStore, { status, limits }: ExecutionRecord): ExecutionLimits =>
  Object.assign({ ...limits }, adjustmentOf(store, status.id));

/** `changes` must have no undefined values. */
export const requestAdjustment = (store: LeaseStore, id: string, changes: Adjustment): Promise<void> =>
  store.put(ADJUSTMENT, { id, limits: { ...adjustmentOf(store, id), ...changes } });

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

  const record: ExecutionRecord = {
    status,
    limits,
    parts,
    earlier:
      previous === undefined
        ? []
        : [{ ...previous.status, notes: previous.status.notes.slice(0, 3) }, ...previous.earlier].slice(0, MAX_EARLIER),
    ...rememberAfter(proposal, previous ?? NONE_REMEMBERED),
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
  store: LeaseStore,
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

  // The proposals of commit 4f2a0b45 lack these fields.
  const defaults = { replicationFactors: {}, sparedPartitions: [], settings: {} };
  return { ...defaults, ...(values[0] as Proposal), moves: hasMoves ? (values.slice(1) as Proposal['moves']) : [] };
}
