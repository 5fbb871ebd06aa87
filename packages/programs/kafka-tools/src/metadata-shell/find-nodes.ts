/**
 * Finds nodes by paths with `*`, `?` and `{a,b}`. This file does no I/O. Source: org.apache.kafka.shell.glob.
 */
import type { MetadataNode } from './metadata-tree.ts';

export interface FoundNode {
  /** The absolute path. */
  readonly path: string;
  readonly name: string;
  readonly node: MetadataNode;
}

/** Returns the nodes in a directory, sorted; none for a file. */
export function nodesIn(node: MetadataNode): [string, MetadataNode][] {
  return typeof node === 'string' ? [] : [...node()].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Finds nodes from the root. `path` is relative to `workingDirectory`, unless it starts with a slash. */
export function findNodes(root: MetadataNode, workingDirectory: string, path: string): FoundNode[] {
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${workingDirectory}/${path}`).split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }

  let found: FoundNode[] = [{ path: '/', name: '/', node: root }];
  for (const part of parts) {
    const pattern = patternOf(part);
    found = found.flatMap((parent) => {
      const { node } = parent;
      const exact = typeof node === 'string' ? undefined : node().get(part);
      const matching: [string, MetadataNode][] =
        pattern !== undefined ? nodesIn(node).filter(([name]) => pattern.test(name)) : exact ? [[part, exact]] : [];
      const prefix = parent.path === '/' ? '/' : `${parent.path}/`;
      return matching.map(([name, child]) => ({ path: prefix + name, name, node: child }));
    });
  }

  return found;
}

/**
 * Converts one part of a glob to a regular expression. Returns undefined for a name without special characters, or with
 * unbalanced braces.
 */
function patternOf(part: string): RegExp | undefined {
  let source = '';
  let isLiteral = true;
  let isInBraces = false;

  for (const [token] of part.matchAll(/\\?[\s\S]/g)) {
    const special =
      token === '*'
        ? '.*'
        : token === '?'
          ? '.'
          : token === '{'
            ? '(?:'
            : isInBraces
              ? { ',': '|', '}': ')' }[token]
              : undefined;
    if (token === '{' && isInBraces) return undefined;

    if (token === '{') isInBraces = true;
    else if (token === '}') isInBraces = false;
    if (special !== undefined) isLiteral = false;
    source += special ?? RegExp.escape(token.at(-1)!);
  }

  return isLiteral || isInBraces ? undefined : new RegExp(`^${source}$`);
}
