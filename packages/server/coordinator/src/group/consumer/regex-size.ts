/**
 * Estimates the cost of compiling an RE2 expression. The estimate depends only on the expression's text, so an
 * expression is accepted or rejected in the same way on every machine. A repetition count multiplies what it repeats:
 * `(ab){100}` has the size of 200 characters.
 */

/** Matches one token: a `\Q…\E` quotation, a character class, an escape, a repetition count, or one character. */
const TOKEN =
  /\\Q.*?(?:\\E|$)|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\.|[^\]\\])*\]?|\\[pPx]\{[^}]*\}?|\\[pP].|\\.|\{(\d+)(?:,(\d*))?\}|./gs;

/**
 * The estimated sizes of two kinds of tokens that are expensive to compile. A Unicode property expands to hundreds of
 * character ranges. A wide, case-insensitive character range expands to thousands of characters.
 */
const PROPERTY_SIZE = 50;
const WIDE_RANGE_SIZE = 2000;

export function expandedSize(regex: string): number {
  /** For each open parenthesized group: its size so far, and the size of its last element. */
  const groups = [{ total: 0, last: 0 }];
  const add = (size: number): void => {
    const group = groups.at(-1)!;
    group.total += size;
    group.last = size;
  };

  for (const [token, least, most] of regex.matchAll(TOKEN)) {
    const group = groups.at(-1)!;
    if (least !== undefined) {
      const repeated = group.last * Math.max(1, Math.min(Number(most || least), 1000));
      group.total += repeated - group.last;
      group.last = repeated;
    } else if (token === '(') groups.push({ total: 1, last: 0 });
    else if (token === ')' && groups.length > 1) add(groups.pop()!.total);
    else if (/^[*+?]$/.test(token)) {
      group.total++;
      group.last++;
    } else add(sizeOf(token));

    // Stop early to keep the numbers finite. The total can only grow, because every group counts at least once.
    if (group.total > Number.MAX_SAFE_INTEGER) return group.total;
  }

  return groups.reduce((sum, { total }) => sum + total, 0);
}

function sizeOf(token: string): number {
  if (token.startsWith('\\Q')) return token.length;
  const count = (pattern: RegExp): number => token.match(pattern)?.length ?? 0;
  return 1 + PROPERTY_SIZE * count(/\\[pP]/g) + WIDE_RANGE_SIZE * count(/-(?:\\x\{|[^\0-\x7f])/g);
}
