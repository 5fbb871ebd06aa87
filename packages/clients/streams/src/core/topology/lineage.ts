/** Finds the internal topics that need watermarks. */
import { isRepartition, withAncestors } from './dependencies.ts';
import { fullNameOf, type GraphNode } from './graph-node.ts';
import type { Plan, Subtopology } from './plan.ts';

/** A repartition topic whose readers depend on event time. */
export interface TimedRepartition {
  readonly topic: string;
  readonly sink: GraphNode;
  /** The input topics whose records can reach the sink. */
  readonly inputs: readonly string[];
  /** The name under which the writing tasks commit the oldest timestamp that they still hold back. */
  readonly heldName: string;
  /** Likewise for the records that they hold back only until `closeIdleAfter` releases them. */
  readonly closingName: string;
  /** Whether the readers' subtopology also feeds this topic, directly or through others. */
  readonly isCyclic: boolean;
}

export function topicsOf(nodes: Iterable<GraphNode>, applicationId: string): string[] {
  return [...nodes].flatMap(({ source }) => source?.topics.map((topic) => fullNameOf(topic, applicationId)) ?? []);
}

/**
 * Returns the repartition topics that lead to a window, a join or another use of event time. The two topics of a
 * foreign-key join are among them only if they are sorted. Otherwise their records have no order in time.
 */
export function findTimedRepartitions({ subtopologies, applicationId, lookups }: Plan): TimedRepartition[] {
  const homeOf = (node: GraphNode): Subtopology => subtopologies.find(({ nodes }) => nodes.includes(node))!;
  const sourcesOf = ({ nodes }: Subtopology): GraphNode[] =>
    nodes.filter((node) => isRepartition(node) || lookups.sorted.has(node));
  const withUpstream = (some: readonly Subtopology[]): Set<Subtopology> => {
    const found = new Set(some);
    for (const each of found) for (const { source } of sourcesOf(each)) found.add(homeOf(source!.writer!));
    return found;
  };

  return [
    ...withUpstream(
      subtopologies.filter(({ nodes }) => nodes.some((node) => usesEventTime(node) || lookups.sorted.has(node))),
    ),
  ].flatMap((reader) =>
    sourcesOf(reader).map(({ source }) => {
      const sink = source!.writer!;
      const topic = source!.topics[0]!;
      return {
        topic: fullNameOf(topic, applicationId),
        sink,
        inputs: topicsOf(withAncestors([sink]), applicationId),
        heldName: `${topic.name}#held`,
        closingName: `${topic.name}#closing`,
        isCyclic: withUpstream([homeOf(sink)]).has(reader),
      };
    }),
  );
}

function usesEventTime(node: GraphNode): boolean {
  return (
    node.usesEventTime || node.stores.some(({ layout }) => layout.kind !== 'key-value' || layout.ttlMs !== undefined)
  );
}
