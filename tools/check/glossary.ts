/**
 * Rejects words and names for which Kafka, Kubernetes or Debezium have a standard term. See "Words" in CONTRIBUTING.md.
 */
import { lineOf } from './source-text.ts';
import type { Finding, Workspace } from './workspace.ts';

type Entry = readonly [pattern: RegExp, standardTerm: string];

/** These match in prose, identifiers and file names: a space also stands for a hyphen or a change of case. */
const WORDS: readonly Entry[] = [
  [/processor (time|seconds?|ms)/, 'CPU time'],
  [/key (distribution )?centres?/, 'KDC'],
  [/(?<!all )rights/, 'permissions, ACLs or RBAC rules'],
  [/(?<!certificate[\s*/#]+|[:'"`])authorit(y|ies)(?!['"`]| key id)/, 'certificate authority or CA'],
  [/(is|are|was|were|be|been) away/, 'is unavailable'],
  [/mend(s|ed|ing)?/, 'fix or repair'],
  [/foreign (software|programs?|clients?|tools?)/, 'third-party'],
  [/figures/, 'results'],
  [/surroundings/, 'context or environment'],
  [/fates?/, 'support or outcome'],
  [/again ms/, 'requeueAfterMs or backoffMs'],
  [/towers?/, 'package group'],
  [/peculiarities/, 'overrides'],
  [/blueprints?/, 'template'],
  [/founders?/, 'initial voters'],
  [/hiding logger/, 'redacting logger'],
  [/reporters? of metrics/, 'metrics reporter'],
  [/anew/, 'again'],
];

/** These match only the declarations of TypeScript. */
const NAMES: readonly Entry[] = [
  [/\b(interface|type) \w*Parts\b/g, '…Dependencies'],
  [/\b(interface|type|class) Texts =/g, 'StringMap'],
  [/\b(interface|type|class) \w*Refusal\b/g, 'an error, or a rejection'],
  [/\b(const|let|readonly) \[?(here|there)\b/g, 'source and target, or upstream and downstream'],
  [/^ *(\/\*)?\*.* Errors: /gm, '@throws'],
];

/** Third-party texts, recorded output, and the places that list the words to avoid. */
const EXEMPT =
  /(^|\/)(generated|testdata|recordings|recorded|crds|licences|compose)\/|\.(jsonl?|lock|sum|svg)$|\/earlier-names\.ts$|^(LICENSE|NOTICE|tools\/check\/glossary)/;
const WORD_TABLE = /<!-- words -->[\s\S]*?<!-- end words -->/;

const ANY_WORD = new RegExp(`(?<![a-z])(?:${WORDS.map(([pattern]) => pattern.source).join('|')})(?![a-z])`, 'gi');

/** Turns `cpuTime`, `cpu-time` and `CPU_TIME` into separate words, and keeps all line breaks. */
const separated = (text: string): string => text.replace(/(?<=[a-z])(?=[A-Z])|(?<=\w)[-_](?=\w)/g, ' ');

export function checkGlossary(workspace: Workspace): Finding[] {
  return workspace.files.flatMap(({ path, text }) => {
    if (EXEMPT.test(path)) return [];
    const finding = (line: number, found: string, term: string): Finding => {
      return { where: `${path}:${line}`, what: `write ${term} instead of "${found.trim()}"` };
    };

    const words = separated(`${path} ${text.replace(WORD_TABLE, (table) => table.replace(/./g, ''))}`);
    const inWords = Array.from(words.matchAll(ANY_WORD), ({ 0: found, index }) => {
      const [, term] = WORDS.find(([pattern]) => new RegExp(`^(?:${pattern.source})$`, 'i').test(found))!;
      return finding(lineOf(words, index), found, term);
    });

    const inNames = (/\.tsx?$/.test(path) ? NAMES : []).flatMap(([pattern, term]) =>
      Array.from(text.matchAll(pattern), ({ 0: found, index }) => finding(lineOf(text, index), found, term)),
    );
    return [...inWords, ...inNames];
  });
}
