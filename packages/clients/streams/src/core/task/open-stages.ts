/** Creates the stages of a task, and initializes and connects their processors. */
import { getOrInsert } from '@skarab/base';
import { describeCommit, findTime, isCloseTime, readCommitMetadata } from '../formats/commit-metadata.ts';
import { StagedStore } from '../state/staged-store.ts';
import { withAncestors } from '../topology/dependencies.ts';
import { fullNameOf, type GraphNode, type TopicRef } from '../topology/graph-node.ts';
import { type TimedRepartition, topicsOf } from '../topology/lineage.ts';
import type { LookupPlan } from '../topology/lookups.ts';
import type { Plan } from '../topology/plan.ts';
import { assignStages } from '../topology/stages.ts';
import { sortedNameOf } from '../topology/store-plan.ts';
import type { EventTime } from './event-time.ts';
import { ProcessorNode } from './processor-node.ts';
import { RecordQueue } from './record-queue.ts';
import { sortingPorts } from './sort-times.ts';
import { StageBuffer } from './stage-buffer.ts';
import type { RecordHandler } from './stream-record.ts';
import { TaskContext } from './task-context.ts';
import type { TaskId, TaskOffset, TaskPorts, TaskSettings } from './task-ports.ts';
import { UnconfirmedWrites } from './unconfirmed-writes.ts';

export interface OpenedStages {
  /** The context of each stage. Each but the first has the buffer before it as its `inbox`. */
  readonly contexts: readonly TaskContext[];
  /** The queues of tables come first, so they win ties between equal timestamps. */
  readonly queues: readonly RecordQueue[];
}

export function openStages(
  plan: Plan,
  id: TaskId,
  committed: readonly TaskOffset[],
  ports: TaskPorts,
  settings: TaskSettings,
  repartitions: readonly TimedRepartition[],
): OpenedStages {
  const { nodes, stores } = plan.subtopologies.find((each) => each.id === id.subtopology)!;
  const stages = assignStages(nodes);
  const times = new Map<string, number>();
  for (const [name, timeMs] of committed.flatMap(({ metadata }) => readCommitMetadata(metadata).times))
    times.set(name, Math.max(times.get(name) ?? -1, timeMs));
  // The offsets may be from an earlier topology. They are newer only in the close times, which Java also advances.
  for (const [name, timeMs] of ports.savedTimes ?? [])
    times.set(name, isCloseTime(name) ? Math.max(findTime(times, name) ?? -1, timeMs) : timeMs);

  const contexts: TaskContext[] = [];
  const { applicationId, globalStores, lookups } = plan;
  const sorted = settings.isSequential || settings.maxIdleMs < 0 ? [] : [...lookups.sorted];
  const hasTimedInputs = repartitions.some(({ topic }) => topicsOf(nodes, applicationId).includes(topic));
  const task = {
    ...id,
    applicationId,
    stores: [...stores, ...globalStores],
    times,
    settings,
    hasTimedInputs,
    unconfirmed: new UnconfirmedWrites(),
    lastCommit: describeCommit(committed),
    sortedTopics: sorted.map(({ source }) => source!.topics[0]!.name),
    trailed: new Map(nodes.map((node) => [node.name, lookups.trailing.get(node) ?? []])),
    users: new Map(),
  };
  const sortedSinks = topicsOf(
    sorted.filter(({ source }) => nodes.includes(source!.writer!)),
    applicationId,
  );
  const lastPorts = sortingPorts(ports, sortedSinks, () => contexts.at(-1)!);

  for (let count = Math.max(...stages.values()); count >= 0; count--) {
    const [next] = contexts;
    const context = new TaskContext(task, next === undefined ? lastPorts : deferredPorts(next));
    context.next = next;
    if (next !== undefined) next.inbox = new StageBuffer(context);
    contexts.unshift(context);
  }

  const children = new Map<GraphNode, RecordHandler[]>();
  const queues = new Map<GraphNode, RecordQueue[]>();
  for (const node of nodes.toReversed()) {
    const stage = stages.get(node)!;
    const processor = new ProcessorNode(node.name, contexts[stage]!, children.get(node) ?? []);
    const { source, operator } = node;
    const openQueue = (topic: TopicRef): RecordQueue => {
      // The buffer is no part of the task's state, so its writes need not pass through the stages.
      const buffer = sorted.includes(node) ? contexts[0]!.guard(ports.store(sortedNameOf(topic))) : undefined;
      return new RecordQueue(fullNameOf(topic, applicationId), source!, processor, buffer);
    };
    if (source !== undefined) queues.set(node, source.topics.map(openQueue));
    if (operator === undefined) continue;

    // The handler of a `mapAsync` node starts the call, which happens one stage before the node gets the result.
    const receive = processor.guard(operator(processor));
    for (const parent of node.parents) {
      const crossed = contexts.slice(stages.get(parent)! + 1, node.isAsync ? stage : stage + 1);
      getOrInsert(children, parent, () => []).unshift(crossed.reduceRight(deferTo, receive));
    }
  }

  return { contexts, queues: orderQueues(queues, lookups) };
}

/** Tells each queue which others it waits for, and returns them in the order in which they win ties. */
function orderQueues(queues: ReadonlyMap<GraphNode, readonly RecordQueue[]>, { awaited, ranks }: LookupPlan) {
  for (const [node, own] of queues) {
    const others = (awaited.get(node) ?? []).flatMap((each) => queues.get(each)!);
    for (const queue of own) queue.awaited = others.filter(({ sorted }) => sorted !== undefined);
  }
  const rankOf = (node: GraphNode) => 2 * (ranks.get(node) ?? 0) + Number(node.source!.role !== 'table');
  // The processors were initialized in reverse order.
  const sources = [...queues.keys()].reverse().sort((a, b) => rankOf(a) - rankOf(b));
  return sources.flatMap((node) => queues.get(node)!);
}

function deferTo(receive: RecordHandler, { inbox }: TaskContext): RecordHandler {
  return (record) => inbox!.add(() => receive(record));
}

/** Returns the ports of the stage before `next`. They pass all effects through the buffer between the two. */
function deferredPorts(next: TaskContext): TaskPorts {
  const stores = new Map<string, StagedStore>();
  const openStore = (name: string): StagedStore =>
    new StagedStore(next.guard(next.ports.store(name)), (write, size) =>
      next.inbox!.add(() => {
        write();
        next.refreshStore(name);
      }, size),
    );

  return {
    ...next.ports,
    store: (name) => getOrInsert(stores, name, () => openStore(name)),
    // Only the foreign-key join offers a record before the last stage.
    send: (record) => void next.inbox!.add(() => next.send(record), record.value?.length),
  };
}

/** Tells each operator's time what lies upstream of it. `repartitions` are those that have watermarks. */
export function connectEventTimes(
  nodes: readonly GraphNode[],
  contexts: readonly TaskContext[],
  repartitions: readonly TimedRepartition[],
): void {
  const { applicationId, settings } = contexts[0]!;
  const all = contexts.flatMap(({ eventTimes }) => eventTimes);
  const nodesOf = (time: EventTime): GraphNode[] => nodes.filter(({ name }) => time.nodes.includes(name));
  const beforeSinks = withAncestors(repartitions.map(({ sink }) => sink));

  for (const time of all) {
    const ancestors = withAncestors(nodesOf(time));
    const topics = topicsOf(ancestors, applicationId);
    const times = all.filter((other) => other !== time && nodesOf(other).some((node) => ancestors.has(node)));
    const isRepartitioned = repartitions.some(({ topic }) => topics.includes(topic));
    const isOutOfOrder = isRepartitioned || times.some(({ findOldestHeld }) => findOldestHeld !== undefined);
    const mayStarve = topics.length > 1 && settings.partitionIdleMs > 0;
    const holdsBackOthers = time.findOldestHeld !== undefined && nodesOf(time).some((node) => beforeSinks.has(node));

    time.connect({
      topics,
      times,
      waits: isOutOfOrder || time.alwaysWaits ? 'always' : mayStarve ? 'if-starved' : 'never',
      followsWatermark: isRepartitioned && holdsBackOthers,
    });
  }
}
