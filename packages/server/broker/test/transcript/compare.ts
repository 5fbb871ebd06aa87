/** Compares transcripts block by block, and reports only the lines that differ. */

/** Blocks by title, in order. */
export type Transcript = ReadonlyMap<string, string>;

const MAX_SHOWN_LINES = 40;

/** Returns the titles of blocks that differ. */
function differingTitles(expected: Transcript, actual: Transcript): string[] {
  return [...new Set([...expected.keys(), ...actual.keys()])].filter(
    (title) => expected.get(title) !== actual.get(title),
  );
}

/** Returns a report, or undefined if the transcripts are equal. */
export function describeDifferences(expected: Transcript, actual: Transcript): string | undefined {
  const titles = differingTitles(expected, actual);
  if (titles.length === 0) return undefined;
  const shown = titles.map((title) => `## ${title}\n${describeBlock(expected.get(title), actual.get(title))}`);
  return `${titles.length} of ${expected.size} blocks differ (- expected, + actual)\n\n${shown.join('\n\n')}`;
}

function describeBlock(expected: string | undefined, actual: string | undefined): string {
  if (expected === undefined) return '+ the whole block';
  if (actual === undefined) return '- the whole block';
  const [before, after] = [expected.split('\n'), actual.split('\n')];
  let start = 0;
  while (start < before.length && before[start] === after[start]) start++;
  let end = 0;
  const shorter = Math.min(before.length, after.length) - start;
  while (end < shorter && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  const lines = [
    `  at line ${start + 1}`,
    ...before.slice(start, before.length - end).map((line) => `- ${line}`),
    ...after.slice(start, after.length - end).map((line) => `+ ${line}`),
  ];
  return lines.length <= MAX_SHOWN_LINES
    ? lines.join('\n')
    : [...lines.slice(0, MAX_SHOWN_LINES), `… and ${lines.length - MAX_SHOWN_LINES} lines`].join('\n');
}
