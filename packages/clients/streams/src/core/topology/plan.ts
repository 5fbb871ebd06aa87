/**
 * A built topology, in which internal topic names include the application ID. It has everything that heartbeats,
 * restoration and tasks need.
 */
import type { TopologyDescription } from '@skarab/protocol/streams';
import type { GraphNode } from './graph-node.ts';
import type { LookupPlan } from './lookups.ts';
import type { StorePlan, TopicConfigs } from './store-plan.ts';

export type { StorePlan, TopicConfigs };

/** An internal topic of the application: a changelog or a repartition topic. */
export interface InternalTopic {
  readonly name: string;
  /** The partition count, or undefined if the group coordinator derives it from the input topics. */
  readonly partitions: number | undefined;
  readonly configs: TopicConfigs;
}

/**
 * A part of the topology that is connected to the others only by topics. It has one task for each partition of its
 * inputs.
 */
export interface Subtopology {
  /** The subtopology ID, which is the first part of its task IDs. */
  readonly id: number;
  /** The input topics, without repartition topics. */
  readonly sourceTopics: readonly string[];
  readonly repartitionSources: readonly InternalTopic[];
  readonly repartitionSinks: readonly string[];
  /**
   * The output topics. The list excludes repartition topics, and topics that a `route` function chooses at run time.
   */
  readonly sinkTopics: readonly string[];
  /** Sets of source and repartition topics that must have the same partition count. */
  readonly copartitionGroups: readonly (readonly string[])[];
  readonly stores: readonly StorePlan[];
  /** The processor nodes in topological order, parents first. */
  readonly nodes: readonly GraphNode[];
}

/** Returns the input topics of a subtopology, including its repartition topics. */
export function inputsOf({ sourceTopics, repartitionSources }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSources.map(({ name }) => name)];
}

/** Returns the input topics that a subtopology reads as tables. */
export function tableInputsOf({ nodes }: Subtopology): string[] {
  return nodes.flatMap(({ source }) => (source?.role === 'table' ? source.topics.map(({ name }) => name) : []));
}

export interface Plan {
  readonly applicationId: string;
  readonly subtopologies: readonly Subtopology[];
  /**
   * The stores of global tables. Every member loads all partitions into each store. Their `changelog` is the global
   * table's source topic.
   */
  readonly globalStores: readonly StorePlan[];
  readonly lookups: LookupPlan;
  /** What the group coordinator shows to operators. */
  readonly description: TopologyDescription;
}
