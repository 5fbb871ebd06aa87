import type { GraphNode } from './graph-node.ts';
import { topicsOf } from './lineage.ts';
import type { Plan } from './plan.ts';

/**
 * Returns, for each changelog that the application writes, the input and repartition topics whose records can reach a
 * step that uses its store.
 */
export function findChangelogInputs({ subtopologies, applicationId }: Plan): Map<string, string[]> {
  const inputsOf = (users: readonly GraphNode[]): string[] => {
    const found = new Set(users);
    for (const { parents, source } of found)
      for (const node of source?.writer === undefined ? parents : [source.writer]) found.add(node);
    return topicsOf(found, applicationId);
  };

  return new Map(
    subtopologies.flatMap(({ stores, nodes }) =>
      stores
        .filter(({ changelogConfigs }) => changelogConfigs !== undefined)
        .map(({ name, changelog }) => {
          const users = nodes.filter((node) => node.stores.some((store) => store.name === name));
          return [changelog!, inputsOf(users)] as const;
        }),
    ),
  );
}
