/**
 * The nodes of a topology. The DSL creates the same nodes as Java's, so generated names and topology descriptions
 * match.
 */
import type { Serde } from '@skarab/client';
import type { Operator } from '../task/processor-node.ts';
import type { StoreSpec } from './store-plan.ts';

/** A timestamp extractor. It returns the event time of a record in milliseconds since the epoch. */
export type Extractor = (value: unknown, key: unknown, timestamp: number) => number;

/** A reference to a topic. For an internal topic, `name` does not include the application ID prefix. */
export interface TopicRef {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitions?: number | undefined;
}

export interface Source {
  readonly topics: readonly TopicRef[];
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  readonly extractor?: Extractor | undefined;
  /**
   * The purpose for which the source reads its topic. A `stream` source rejects null keys and values unless their serde
   * is `nullable`. A `table` source is processed first when timestamps are equal.
   */
  readonly role: 'stream' | 'table' | 'global' | 'internal';
  /** For a repartition topic, the sink node that writes it. */
  readonly writer?: GraphNode;
  /** The sources whose topics must have equal keys in the same partition, including this one. */
  keyPeers?: ReadonlySet<Source>;
}

export interface GraphNode {
  readonly name: string;
  readonly parents: readonly GraphNode[];
  /** The state stores that the node uses. A table's store is added later if a downstream operation needs it. */
  readonly stores: StoreSpec[];
  /** The node's processing logic. Only source nodes have none. */
  readonly operator?: Operator;
  readonly source?: Source;
  /** The topic that a sink node writes, or `routed` if a user function chooses the topic for each record. */
  readonly sink?: TopicRef | 'routed';
  /**
   * Whether a downstream left or outer join accepts records with a null key, so that repartitioning must not drop them.
   */
  keepsNullKeys?: boolean;
  /** Whether a sink node chooses the partition of each record, instead of hashing its key. */
  readonly choosesPartition?: boolean;
  /** Whether this is a `mapAsync` node. */
  isAsync?: boolean;
  /** Whether the node depends on event time in a way that its stores do not show, as a lookup or a timer does. */
  usesEventTime?: boolean;
  /** Whether the node reads its stores at once for each record of a stream, as a lookup or `process` does. */
  readsTables?: boolean;
  /** Whether the node joins the responses of a foreign-key join with the left table. */
  resolvesResponses?: boolean;
  /** Whether the node is a windowed aggregation with `emit: 'final'`. */
  emitsFinal?: boolean;
}

export function fullNameOf({ name, isInternal }: TopicRef, applicationId: string): string {
  return isInternal ? `${applicationId}-${name}` : name;
}
