import { diffLines } from 'diff';
import { useMemo } from 'preact/hooks';
import { Code } from './layout.tsx';

const TIMEOUT_MS = 1000;
const CONTEXT_LINES = 2;

export interface Comparison {
  readonly before: string;
  readonly after: string;
}

type Settings = Readonly<Record<string, string | number | null | undefined>>;

/** Returns a line for each setting that differs. It quotes a value whose whitespace could not be seen otherwise. */
export function changedSettings(before: Settings, after: Settings): Comparison {
  const names = Object.keys({ ...before, ...after }).filter((name) => (before[name] ?? null) !== (after[name] ?? null));
  const textOf = (value: string): string => (/\p{Cc}|^\s|\s$|^$/u.test(value) ? JSON.stringify(value) : value);
  const linesOf = (settings: Settings): string =>
    names.flatMap((name) => (settings[name] == null ? [] : `${name}=${textOf(String(settings[name]))}\n`)).join('');
  return { before: linesOf(before), after: linesOf(after) };
}

function shortened(text: string): string {
  const lines = text.split(/(?<=\n)/);
  return lines.length <= 2 * CONTEXT_LINES + 1
    ? text
    : lines.toSpliced(CONTEXT_LINES, lines.length - 2 * CONTEXT_LINES, '…\n').join('');
}

/** With `isBrief`, it shows only the unchanged lines that are near a change. */
export function Difference({ before, after, isBrief }: Comparison & { readonly isBrief?: boolean }) {
  const parts = useMemo(() => diffLines(before, after, { timeout: TIMEOUT_MS }), [before, after]);
  if (parts === undefined) return <p>These versions differ too much to be compared.</p>;
  return (
    <Code>
      {parts.map(({ added, removed, value }, index) => {
        const [Tag, sign] = added
          ? (['ins', '+'] as const)
          : removed
            ? (['del', '-'] as const)
            : (['span', ' '] as const);
        const text = isBrief && Tag === 'span' ? shortened(value) : value;
        return <Tag key={index}>{text.replace(/^(?=.*\n)/gm, `${sign} `)}</Tag>;
      })}
    </Code>
  );
}
