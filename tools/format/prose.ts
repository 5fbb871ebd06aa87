/** Wraps the prose of Markdown and comments. Only a paragraph with a long line or a dangling label changes. */

export const MAX_COLUMNS = 120;

const FENCE = /^\s*(```|~~~)/;
/** Headings, tables, HTML and link definitions cannot be wrapped. */
const UNWRAPPABLE = /^\s*(#{1,6} |\||<[!/a-z]|\[[^\]]+\]: |$)/;
/** Columns that are aligned with spaces, as in a diagram or a usage text. */
const ALIGNED = /\S {3,}\S|[│─►]/;
/** The indentation of a paragraph, and its list marker or quotation mark. */
const LEAD = /^ *(?:[-*>] |\d+\. )?/;
/** These begin a paragraph of their own in a comment. */
const LABEL = /^(@\w+|Source:|Usage:|Code path:)/;
/** At the start of a line, these words would become Markdown or a tag. */
const MARKUP = /^([-+*>=|#]+|\d+[.)]|[@<|].*|```.*|Usage:)$/;
/** A label that is separated from its text. */
export const DANGLING_LABEL = /[.)] Source:$/m;
/** Code spans and links stay on one line, so that a search finds them. */
const WORD = /(?:`[^`]+`|\[[^\]]+\]\(|\S)+/g;

/** Returns the lines of a text, wrapped at `width` columns. */
export function wrapProse(lines: readonly string[], width: number): string[] {
  const wrapped: string[] = [];
  let isInFence = false;
  let isInExample = false;

  for (let start = 0; start < lines.length; ) {
    const line = lines[start]!;
    if (FENCE.test(line)) isInFence = !isInFence;
    if (LABEL.test(line)) isInExample = line.startsWith('@example');
    if (isInFence || isInExample || !isProse(line)) {
      wrapped.push(lines[start++]!);
      continue;
    }

    let end = start + 1;
    while (end < lines.length && continues(lines[start]!, lines[end - 1]!, lines[end]!, width)) end++;
    const paragraph = lines.slice(start, end);
    const fits = paragraph.every((one) => one.length <= width || wordsIn(one).length === 1);
    wrapped.push(...(fits && !DANGLING_LABEL.test(paragraph.join('\n')) ? paragraph : fill(paragraph, width)));
    start = end;
  }

  return wrapped;
}

const isProse = (line: string): boolean => !FENCE.test(line) && !UNWRAPPABLE.test(line) && !ALIGNED.test(line);
const leadOf = (line: string): string => LEAD.exec(line)![0];

/** Returns whether `line` belongs to the paragraph that begins with `first` and has got as far as `previous`. */
function continues(first: string, previous: string, line: string, width: number): boolean {
  if (!isProse(line) || LABEL.test(line)) return false;
  const lead = leadOf(line);
  if (lead.trim() !== '' ? !(lead.trim() === '>' && lead === leadOf(first)) : lead.length > leadOf(first).length)
    return false;

  if (DANGLING_LABEL.test(previous)) return true;
  // If a sentence ends although the next word would have fit, the line break is intentional.
  return !/[.:]$/.test(previous) || previous.length + 1 + (wordsIn(line)[0]?.length ?? 0) > width;
}

function wordsIn(line: string): string[] {
  const words: string[] = [];
  for (const word of line.slice(leadOf(line).length).match(WORD) ?? []) {
    if (words.length > 0 && (MARKUP.test(word) || words.at(-1) === 'Source:')) words[words.length - 1] += ` ${word}`;
    else words.push(word);
  }
  return words;
}

function fill(paragraph: readonly string[], width: number): string[] {
  const lead = leadOf(paragraph[0]!);
  const indentation = lead.includes('>') ? lead : ' '.repeat(lead.length);
  const [first, ...words] = wordsIn(lead + paragraph.map((line) => line.slice(leadOf(line).length)).join(' '));

  const lines = [lead + first];
  for (const word of words) {
    if (lines.at(-1)!.length + 1 + word.length > width) lines.push(indentation + word);
    else lines[lines.length - 1] += ` ${word}`;
  }
  return lines;
}
