/**
 * Keeps public names from disappearing by accident. `public-names.txt` lists the exports, settings, metrics and CRD
 * fields of the generated pages. `npm run docs` adds to it, and never removes a line.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const PUBLIC_NAMES = 'tools/reference/public-names.txt';

const TABLES = ['configuration.md', '*/settings.md', 'connect/plugins/*.md', 'metrics.md', 'operator/fields.md'];

/** Returns each name as `PAGE NAME`: the headings of the API reference, and the first column of the other pages. */
export function readPublicNames(root: string): string[] {
  const cwd = join(root, 'docs');
  const namesIn = (patterns: string[], find: (text: string) => string[]): string[] =>
    globSync(patterns, { cwd }).flatMap((page) =>
      find(readFileSync(join(cwd, page), 'utf8')).map((name) => `${page.replaceAll('\\', '/').slice(0, -3)} ${name}`),
    );
  const firstColumn = (text: string) =>
    (text.match(/^\| `[^|]+/gm) ?? []).flatMap((cell) => cell.split('`').filter((_, index) => index % 2 === 1));
  return [...namesIn(['api/*.md'], (text) => text.match(/(?<=^### )\S+$/gm) ?? []), ...namesIn(TABLES, firstColumn)];
}

/** Returns the list with the new names added, and a fault for each listed name that no longer exists. */
export function revisePublicNames(list: string, names: readonly string[]): { list: string; faults: string[] } {
  const listed = new Set(list.split('\n').filter(Boolean));
  const present = new Set(names);
  const advice = `If docs/compatibility.md allows that, add a changeset, and delete its line from ${PUBLIC_NAMES}.`;
  return {
    list: `${[...listed.union(present)].sort().join('\n')}\n`,
    faults: [...listed.difference(present)].map((name) => `The public name "${name}" is gone. ${advice}`),
  };
}
