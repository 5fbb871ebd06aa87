import { reasonInvalidTopicName } from '@skarab/base';
import { throwTopologyError } from '../streams-error.ts';
import type { Operator } from '../task/processor-node.ts';
import type { GraphNode } from './graph-node.ts';
import type { StoreSpec } from './store-plan.ts';

/** A topology under construction. It holds the nodes in creation order, and generates their names. */
export class Graph {
  readonly nodes: GraphNode[] = [];
  /** Sets of sources whose topics must have equal partition counts. */
  readonly copartitioned: (readonly GraphNode[])[] = [];
  /** The stores that the user has declared for `process`, by name. */
  readonly declared = new Map<string, StoreSpec>();
  /**
   * The table stores for which the user has obtained a handle, keyed by store name. Each entry also has the source
   * nodes that determine the store's partitioning.
   */
  readonly tables = new Map<string, { readonly spec: StoreSpec; readonly sources: readonly GraphNode[] }>();
  /**
   * Whether stores and internal topics may get generated names, as in Kafka Streams, instead of requiring explicit
   * ones.
   */
  readonly generatesNames: boolean;
  #counter = 0;

  constructor(generatesNames: boolean) {
    this.generatesNames = generatesNames;
  }

  /**
   * Returns `given + suffix` if a name is given, and otherwise a generated name such as `KSTREAM-MAP-0000000003`. As in
   * Java, the counter advances in both cases.
   */
  name(prefix: string, given?: string, suffix = ''): string {
    const generated = `${prefix}-${String(this.#counter++).padStart(10, '0')}`;
    return given === undefined ? generated : requireValidName(given) + suffix;
  }

  storeName(prefix: string, given: string | undefined, operation: string): string {
    this.requireName(given, operation);
    return given === undefined ? this.name(`${prefix}-STATE-STORE`) : requireValidName(given);
  }

  /**
   * Requires an explicit name for a stateful operation. A generated name changes when an operation is inserted
   * upstream, which would orphan the store or topic.
   */
  requireName(given: string | undefined, operation: string): void {
    if (given !== undefined || this.generatesNames) return;
    throwTopologyError(
      `${operation} keeps records in a store or topic, which needs a name that never changes: pass { name: '…' }`,
    );
  }

  /** Registers a table's store, and returns the public handle for it. */
  registerStore(spec: StoreSpec, sources: readonly GraphNode[]): { name: string } {
    this.tables.set(spec.name, { spec, sources });
    return { name: spec.name };
  }

  add(node: GraphNode): GraphNode {
    if (this.nodes.some(({ name }) => name === node.name))
      throwTopologyError(`two processors have the name ${node.name}: rename one of them`);
    if (node.parents.some((parent) => !this.nodes.includes(parent)))
      throwTopologyError(`${node.name} connects two topologies: build both sides on the same`);
    this.nodes.push(node);
    return node;
  }

  process(
    name: string,
    parents: readonly GraphNode[],
    operator: Operator,
    stores: readonly StoreSpec[] = [],
  ): GraphNode {
    return this.add({ name, parents, operator, stores: [...stores] });
  }
}

function requireValidName(name: string): string {
  const reason = reasonInvalidTopicName(name);
  return reason === null
    ? name
    : throwTopologyError(`a name becomes a part of topic names, so "${name}" cannot be used: ${reason}`);
}
