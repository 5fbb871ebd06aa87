/**
 * Parses `rules.txt`. Two lines name a source file and its test; below them are the rules that the file implements,
 * each with a change that breaks it.
 *
 *     packages/…/retention.ts
 *     packages/…/truncation.test.ts
 *
 *       retention.ms=-1 keeps everything
 *       - lines that occur exactly once in the file
 *       + their replacement; they are deleted if this is missing
 */

export interface Rule {
  /** The description of the rule. */
  readonly rule: string;
  readonly file: string;
  /** The test file that must detect the broken rule. */
  readonly test: string;
  readonly removed: readonly string[];
  readonly added: string;
}

export function parseRules(text: string): Rule[] {
  const rules: Rule[] = [];
  let file = '';
  let test = '';
  for (const paragraph of text.trimEnd().split('\n\n')) {
    const lines = paragraph.split('\n').map((line) => line.trim());
    if (!paragraph.startsWith(' ')) {
      [file = '', test = ''] = lines;
      continue;
    }
    const marked = (mark: string): string[] =>
      lines.filter((line) => line.startsWith(mark)).map((line) => line.slice(2));
    rules.push({ rule: lines[0]!, file, test, removed: marked('- '), added: marked('+ ').join('\n') });
  }
  return rules;
}

/**
 * Returns the source with the rule broken.
 *
 * @throws Error unless the removed lines occur exactly once.
 */
export function breakRule(source: string, { file, removed, added }: Rule): string {
  const pattern = removed.map((line) => RegExp.escape(line)).join('\\s*\\n\\s*');
  const found = source.match(new RegExp(pattern, 'g')) ?? [];
  if (removed.length === 0 || found.length !== 1) {
    throw new Error(`found ${found.length} times in ${file} instead of once: ${removed.join('\n')}`);
  }
  return source.replace(found[0]!, () => added);
}
