/**
 * Rejects texts that depend on one machine: hosts of package registries, which each machine configures itself, and
 * local paths.
 */
import { lineOf } from './source-text.ts';
import type { Finding, Workspace } from './workspace.ts';

/** The host names are split into parts, so that this file does not contain them. */
const hosts = [
  ['registry', 'npmjs', 'org'],
  ['registry', 'yarnpkg', 'com'],
  ['repo1', 'maven', 'org'],
  ['repo', 'maven', 'apache', 'org'],
  ['pypi', 'org'],
  ['files', 'pythonhosted', 'org'],
  ['proxy', 'golang', 'org'],
  ['sum', 'golang', 'org'],
  ['deb', 'debian', 'org'],
].map((parts) => parts.join('\\.'));

const forbidden: readonly (readonly [RegExp, string])[] = [
  [new RegExp(`(?<![\\w.-])(?:${hosts.join('|')})`, 'g'), 'names a registry host'],
  [/https?:\/\/[^/\s"'`<>)]*\b(?:registry|artifactory|nexus|mirror)\b[^/\s"'`<>)]*\.[a-z]/g, 'names a registry host'],
  [new RegExp(`(?<![\\w.@-])/${'work'}/`, 'g'), 'holds an absolute path of a workplace'],
  [new RegExp(`(?<![\\w./-])${'shared'}/(?:design|reference)\\b`, 'g'), 'holds a path of a workplace'],
  [new RegExp(`/tmp/${'ksrc'}`, 'g'), 'holds an absolute path of a workplace'],
  [new RegExp(`(?<![\\w.-])/(?:home|Users)/${'[a-z]+'}/`, 'g'), 'holds a path of a home directory'],
];

/** Reports the first match of each kind in each file. */
export function checkMentions(workspace: Workspace): Finding[] {
  return workspace.files.flatMap((file) => {
    const reported = new Set<string>();
    return forbidden.flatMap(([pattern, what]): Finding[] => {
      const match = [...file.text.matchAll(pattern)][0];
      if (match === undefined || reported.has(what)) return [];
      reported.add(what);
      return [
        { level: 'error', where: `${file.path}:${lineOf(file.text, match.index)}`, what: `${what}: ${match[0]}` },
      ];
    });
  });
}
