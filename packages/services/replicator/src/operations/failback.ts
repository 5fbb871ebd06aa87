/**
 * Returns from the target of a flow to its source, after a failover.
 *
 * It replicates what was written in the target meanwhile, in this process unless a replicator runs the opposite flow.
 * Then it fails that flow over, and lets the original flow continue. The tasks of both flows skip the records that the
 * other has written, so nothing is replicated twice.
 */
import { partitionName, StateError } from '@skarab/base';
import { type OffsetRanges, writeFlowState } from '@skarab/connect-mirror/flow';
import {
  copiedEndOf,
  type FlowSnapshot,
  isIncomplete,
  listSome,
  type PartitionSnapshot,
  partitionProblems,
  sentenceFor,
} from '../core/flow-snapshot.ts';
import { planGroups } from '../core/group-plan.ts';
import { ownWorker } from '../core/reverse-file.ts';
import { findFirstRecords } from '../first-records.ts';
import { type FlowClients, openFlow } from '../flow-clients.ts';
import { FlowReader } from '../flow-reader.ts';
import { reverseOptions } from '../opposite-flow.ts';
import { Replicator } from '../replicator.ts';
import { compareBeforeFailback } from './configurations.ts';
import { type FailoverReport, type OperationOptions, reportOf, switchOver, waitsOf } from './failover.ts';

const keepsName = ({ topic, remote }: PartitionSnapshot): boolean => topic === remote.topic;

/** Returns the reasons why a failback would lose or duplicate records. */
async function findObstacles(clients: FlowClients, forward: FlowSnapshot, back: FlowSnapshot): Promise<string[]> {
  const copies = forward.partitions.filter((one) => !keepsName(one) && copiedEndOf(one) !== undefined);
  const ranges = copies.map((one) => ({
    ...one.remote,
    start: Math.max(copiedEndOf(one)!, one.target!.start),
    end: one.target!.stableEnd,
  }));
  const written = await findFirstRecords(clients, 'target', ranges);
  const returned = new Map(back.partitions.map((one) => [partitionName(one), copiedEndOf(one)]));
  const isUnrelated = (one: PartitionSnapshot): boolean =>
    keepsName(one) &&
    (copiedEndOf(one) ?? returned.get(partitionName(one))) === undefined &&
    [one.source, one.target].every((log) => log !== undefined && log.start < log.end);

  return [
    ...(clients.context.properties['transforms'] ? ['The flow has transforms, which cannot be reversed.'] : []),
    ...sentenceFor(
      copies,
      ({ remote }) => written.get(partitionName(remote)) !== null,
      (names) =>
        `The copies of ${names} have records that the flow has not written. Those of a prefixed copy do not return.`,
    ),
    ...sentenceFor(
      forward.partitions,
      isUnrelated,
      (names) => `It is not known where the copies of ${names} end, so all their records would return, as duplicates.`,
    ),
  ];
}

/** Finds the records in the source that the flow had not replicated, and that have not come back from the target. */
async function findStranded(clients: FlowClients, forward: FlowSnapshot, back: FlowSnapshot): Promise<OffsetRanges> {
  const byName = new Map(back.partitions.map((one) => [partitionName(one.remote), one]));
  const runsOf = (name: string) => {
    const returned = byName.get(name);
    return returned?.ids && returned.map.runsOf(returned.ids);
  };
  const stranded: Record<string, [number, number]> = {};
  let ranges = forward.partitions
    .filter((one) => keepsName(one) && one.source !== undefined)
    .map((one) => ({ ...one, start: one.position ?? one.source!.start, end: one.source!.end }));

  // If the first record has come back in an earlier failback, look once more after all such records.
  for (let round = 0; round < 2; round++) {
    const firsts = await findFirstRecords(
      clients,
      'source',
      ranges.map((range) => ({ ...range, end: range.source!.stableEnd })),
    );
    ranges = ranges.flatMap((range) => {
      const name = partitionName(range);
      const first = firsts.get(name);
      const start =
        first === undefined ? range.start : (first?.offset ?? Math.max(range.start, range.source!.stableEnd));
      const end = runsOf(name)?.nextCopiedFrom(start) ?? range.end;
      if (start < end) stranded[name] = [start, end];
      return start === end && start < range.end
        ? [{ ...range, start: Math.max(start, copiedEndOf(byName.get(name)!)!) }]
        : [];
    });
  }
  return stranded;
}

function strandedNotes({ flow }: FlowClients, stranded: OffsetRanges): string[] {
  const ranges = Object.entries(stranded).map(([name, [start, end]]) => `${name} from ${start} to ${end - 1}`);
  if (ranges.length === 0) return [];
  return [
    `These offsets exist only in ${flow.source}: ${listSome(ranges)}. Groups read them after the failback, and then again what came from ${flow.target}. Afterwards, run skarab replicate recopy for the topics that skarab replicate status names.`,
  ];
}

/** With the same names, the flow back has nothing to replicate before the end of the copy. */
function withoutOwnCopies(back: FlowSnapshot, forward: FlowSnapshot): FlowSnapshot {
  const ends = new Map(forward.partitions.filter(keepsName).map((one) => [partitionName(one), copiedEndOf(one) ?? 0]));
  const partitions = back.partitions.map((one) => {
    const end = ends.get(partitionName(one)) ?? 0;
    if (one.lag === undefined || (one.position ?? 0) >= end) return one;
    const lag = Math.min(one.lag, one.source!.end - end);
    return { ...one, position: end, lag, lagMs: lag === 0 ? 0 : one.lagMs };
  });
  return { ...back, partitions };
}

/** Runs the flow back in this process, while no replicator does. */
class OwnReplicator implements AsyncDisposable {
  #replicator: Replicator | undefined;
  #failure: unknown;

  async update(isWanted: boolean, start: () => Promise<Replicator>): Promise<string[]> {
    if (this.#failure !== undefined) throw this.#failure;
    if (!isWanted) await this[Symbol.asyncDispose]();
    else if (this.#replicator === undefined) {
      this.#replicator = await start();
      this.#replicator.failed.catch((error: unknown) => {
        this.#failure = error;
      });
    }
    return [(await this.#replicator?.reasonNotReady()) ?? []].flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#replicator?.close();
    this.#replicator = undefined;
  }
}

/**
 * Fails back. The options name the flow that has failed over, such as `A->B`, and the report the opposite one.
 *
 * @throws ConfigError
 * @throws StateError if the flow has not failed over, a cluster does not respond, or records would be lost or
 *   duplicated and `isForced` is not set; and after the timeout.
 * @throws ClientError
 */
export async function failback(options: OperationOptions): Promise<FailoverReport> {
  await using forwardReader = new FlowReader(openFlow(options));
  const { clients } = forwardReader;
  const { clock } = clients.context;
  const forward = await forwardReader.read();
  if (forward.state.phase !== 'failedOver')
    throw new StateError(`${clients.name} has not failed over, so there is nothing to return from.`);
  const unreadable = partitionProblems({
    ...forward,
    partitions: forward.partitions.map((one) => ({ ...one, target: one.target ?? one.source })),
  });
  if (unreadable.length > 0) throw new StateError(unreadable.join(' '));

  const backOptions = reverseOptions(options, clients.flow);
  await using reader = new FlowReader(openFlow(backOptions));
  const back = await reader.read();
  const isResumed = back.state.reverses === forward.state.timestamp;
  const stranded = (isResumed && back.state.stranded) || (await findStranded(clients, forward, back));
  const obstacles = isResumed ? [] : await findObstacles(clients, forward, back);
  const notes = [...obstacles, ...strandedNotes(clients, stranded), ...(await compareBeforeFailback(clients, forward))];

  let report = reportOf(reader.clients, back, []);
  if (options.isDryRun) {
    const expected = withoutOwnCopies({ ...back, state: { ...back.state, stranded } }, forward);
    const groups = planGroups(expected, forward.partitions);
    const existing = {
      ...expected,
      partitions: expected.partitions.map((one) => ({ ...one, target: one.target ?? one.source })),
    };
    return { ...reportOf(reader.clients, expected, groups), waits: waitsOf(reader.clients, existing, groups), notes };
  }
  if (obstacles.length > 0 && !options.isForced)
    throw new StateError(`${obstacles.join(' ')} To fail back nevertheless, add --force.`);

  if (!isResumed || back.state.phase !== 'failedOver') {
    const state = { phase: 'running', timestamp: clock.nowMs(), reverses: forward.state.timestamp, stranded } as const;
    await writeFlowState(reader.clients.context, reader.clients.target, state);

    await using own = new OwnReplicator();
    const start = () =>
      Replicator.start({ ...backOptions, properties: ownWorker(backOptions.properties, reader.clients.flow) });
    const onRound = ({ isRunning }: FlowSnapshot) => own.update(!isRunning, start);
    // Forcing accepts the obstacles, but a failback always waits: nothing is gained by leaving records behind.
    report = await switchOver({ ...options, isForced: false }, { reader, opposite: forward.partitions, onRound });
  }

  const lacking = forward.partitions.filter((one) => partitionName(one) in stranded || isIncomplete(forward, one));
  const incomplete = [...new Set(lacking.flatMap(({ target }) => target?.topicId ?? []))];
  await writeFlowState(clients.context, clients.target, { phase: 'running', timestamp: clock.nowMs(), incomplete });
  return { ...report, isDone: true, notes };
}
