import type { KeyValueReader, Store } from '../core/state/store-types.ts';
import type { Graph } from '../core/topology/graph.ts';
import type { StoreSpec } from '../core/topology/store-plan.ts';

/**
 * A table that is fully replicated on every instance, like Java's `GlobalKTable`. A stream can join it by any key
 * without repartitioning. Its updates are not synchronized by timestamp with the stream.
 */
export class GlobalTable<Key, Value> {
  /** The table's state store, for interactive queries and for reading in `process`. */
  readonly store: Store<KeyValueReader<Key, Value>>;
  /** @internal */
  readonly spec: StoreSpec;

  /** @internal Use `Topology.globalTable` instead. */
  constructor(graph: Graph, spec: StoreSpec) {
    this.store = graph.registerStore(spec, []);
    this.spec = spec;
  }
}
