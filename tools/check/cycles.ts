/**
 * Finds files that import each other in a cycle. Imports of types and imports on demand count, because a reader must
 * follow them too.
 */
import { dirname, join } from 'node:path/posix';
import { importsOf } from './source-text.ts';
import { type Finding, typeScriptFiles, type Workspace } from './workspace.ts';

/** Reports each import that closes a cycle. */
export function checkCycles(workspace: Workspace): Finding[] {
  const texts = new Map(typeScriptFiles(workspace).map(({ path, text }) => [path, text]));
  const findings: Finding[] = [];
  const visited = new Set<string>();

  /** `trail` has the files that lead to `path`, and then `path` itself. */
  const visit = (path: string, trail: readonly string[]): void => {
    if (visited.has(path)) return;
    visited.add(path);
    for (const { specifier, line } of importsOf(texts.get(path) ?? '')) {
      if (!specifier.startsWith('.')) continue;
      const target = join(dirname(path), specifier);
      if (!trail.includes(target)) visit(target, [...trail, target]);
      else {
        const cycle = [...trail.slice(trail.indexOf(target)), target].join(' → ');
        findings.push({ level: 'error', where: `${path}:${line}`, what: `closes a cycle of imports: ${cycle}` });
      }
    }
  };

  for (const path of texts.keys()) visit(path, [path]);
  return findings;
}
