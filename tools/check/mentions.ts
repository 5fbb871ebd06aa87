/** Rejects text that depends on one machine: its package registry, and its home directories. */
import { lineOf } from './source-text.ts';
import type { Finding, Workspace } from './workspace.ts';

const FORBIDDEN: readonly (readonly [RegExp, string])[] = [
  [/"resolved":\s*"https?:[^"]*"/, 'locks the address of a package registry'],
  [/https?:\/\/[^/\s"'`<>)]*\b(?:registry|artifactory|nexus|mirror)\b[^/\s"'`<>)]*\.[a-z]+/, 'names a registry host'],
  [/(?<![\w.-])\/(?:home|Users)\/[a-z]+\//, 'names a home directory'],
];

/** Reports the first match of each kind in each file, except in the test that has the examples. */
export function checkMentions(workspace: Workspace): Finding[] {
  return workspace.files.flatMap(({ path, text }) =>
    FORBIDDEN.flatMap(([pattern, what]): Finding[] => {
      const match = pattern.exec(text);
      if (match === null || path === 'tools/check/layers.test.ts') return [];
      return [{ where: `${path}:${lineOf(text, match.index)}`, what: `${what}: ${match[0]}` }];
    }),
  );
}
