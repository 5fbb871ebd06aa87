/**
 * Decides which inputs of a task wait for its sorted topics.
 *
 * Normally all do. But the responses of a foreign-key join come only after the task has read the left table, so that
 * input cannot wait for them: it *leads*. That does no harm if the nodes behind it are independent of the other inputs,
 * and if those others read its tables only as of a timestamp.
 */
import { getOrInsert } from '@skarab/base';
import { type Dependencies, reach, withAncestors } from './dependencies.ts';
import type { GraphNode } from './graph-node.ts';
import type { StoreSpec } from './store-plan.ts';

const sourcesOf = (nodes: Iterable<GraphNode>): GraphNode[] => [...nodes].filter(({ source }) => source !== undefined);

export class InputOrder {
  readonly sorted: ReadonlySet<GraphNode>;
  /** For each source, the sorted sources that it waits for. */
  readonly awaited: Map<GraphNode, readonly GraphNode[]> = new Map();
  /** For each node, the stores that it reads and that a leading input writes. */
  readonly trailing: Map<GraphNode, Set<StoreSpec>> = new Map();
  /** False if the tasks would wait for each other for ever, or a leading input would be mixed with another. */
  readonly isPossible: boolean;
  readonly #dependencies: Dependencies;

  constructor(dependencies: Dependencies, sorted: ReadonlySet<GraphNode>) {
    this.sorted = sorted;
    this.#dependencies = dependencies;
    const leads = [...sorted].map((topic) => {
      const home = dependencies.homeOf(topic);
      return {
        home,
        inputs: sourcesOf(dependencies.acrossTasks([topic.source!.writer!])).filter((each) => home.includes(each)),
      };
    });

    for (const input of new Set(leads.flatMap(({ home }) => sourcesOf(home)))) {
      const own = leads.filter(({ inputs }) => inputs.includes(input));
      const awaited = dependencies
        .homeOf(input)
        .filter((topic) => sorted.has(topic) && own.every(({ inputs }) => inputs.includes(topic)));
      this.awaited.set(input, awaited);
    }

    this.isPossible = leads.every(({ home, inputs }) => this.#mayLead(home, inputs)) && !this.#hasDeadlock();
  }

  #mayLead(home: readonly GraphNode[], inputs: readonly GraphNode[]): boolean {
    const dependencies = this.#dependencies;
    const ahead = reach(inputs, (node) => home.filter(({ parents }) => parents.includes(node)));
    for (const node of home) {
      if (ahead.has(node)) {
        if (!dependencies.of(node).every((each) => ahead.has(each))) return false;
        continue;
      }

      for (const store of node.stores) {
        const [writer] = dependencies.writersOf(store);
        if (writer === undefined || !ahead.has(writer)) continue;
        const keepsPast = !writer.readsTables && ['key-value', 'versioned'].includes(store.layout.kind);
        if (!keepsPast || !(node.readsTables || node.resolvesResponses)) return false;
        getOrInsert(this.trailing, node, () => new Set()).add(store);
      }
    }
    return true;
  }

  /** A source needs the sorted topics that it waits for, and a sorted topic needs the inputs of its writers. */
  #hasDeadlock(): boolean {
    const needsOf = (node: GraphNode): GraphNode[] => [
      ...(this.awaited.get(node) ?? []).filter((each) => each !== node).flatMap((each) => this.#inputsOf(each)),
      ...(this.sorted.has(node) ? this.#inputsOf(node) : []),
    ];
    return [...this.awaited.keys()].some((input) => reach(needsOf(input), needsOf).has(input));
  }

  #inputsOf({ source }: GraphNode): GraphNode[] {
    return sourcesOf(withAncestors([source!.writer!]));
  }
}
