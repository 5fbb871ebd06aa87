/**
 * Renders the code paths of docs/internals/code-paths.md: the functions that a request passes through, from
 * `Code path:` marks in their docstrings.
 *
 * A mark reads `Code path: produce, step 4 — what happens here` and belongs to the declaration that follows the
 * docstring. The steps of a code path are numbered 1, 2, 3 … without gaps, and every code path with a mark has a place
 * in the document.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** One marked function. */
export interface Step {
  readonly codePath: string;
  /** From 1. */
  readonly position: number;
  readonly text: string;
  /** The function or class that the docstring describes. */
  readonly name: string;
  readonly file: string;
}

const MARK = /Code path: (.*)$/;
const MARK_PARTS = /^([a-z-]+), step (\d+) — (.+?)(?:\s*\*\/)?$/;
const DECLARATION =
  /^(?:export )?(?:async |static |get |const |\*)*(?:function\*? |class )?([#\w]+)\s*(?:<.*>)?\s*[=({: ]/;
const PLACE = /(<!-- code-path ([a-z-]+) -->\n)[\s\S]*?(<!-- end code-path -->)/g;

/**
 * Replaces the table between the markers of each code path in `document`.
 *
 * @throws Error, listing every gap, duplicate or unreadable mark.
 */
export function renderCodePaths(root: string, document: string): string {
  const steps = globSync('packages/*/*/src/**/*.ts', { cwd: root })
    .sort()
    .filter((file) => !file.includes('/generated/') && !file.endsWith('.test.ts'))
    .flatMap((file) => stepsOf(file, readFileSync(join(root, file), 'utf8')));
  const places = [...document.matchAll(PLACE)].map(([, , codePath]) => codePath!);
  const problems = [...places, ...steps.map(({ codePath }) => codePath)]
    .filter((codePath, i, all) => all.indexOf(codePath) === i)
    .flatMap((codePath) => problemsOf(codePath, steps, places));
  if (problems.length > 0) throw new Error(`code paths of docs/internals/code-paths.md:\n${problems.join('\n')}`);
  return document.replaceAll(PLACE, (_all, begin: string, codePath: string, end: string) => {
    return `${begin}${tableOf(steps.filter((step) => step.codePath === codePath))}\n${end}`;
  });
}

/**
 * The marks in a source file.
 *
 * @throws Error for a mark without a number, a text or a declaration after it.
 */
export function stepsOf(file: string, source: string): Step[] {
  const lines = source.split('\n');

  return lines.flatMap((line, i) => {
    const mark = MARK.exec(line);
    if (mark === null) return [];
    const end = lines.findIndex((text, at) => at >= i && text.includes('*/'));
    const name = DECLARATION.exec((lines[end + 1] ?? '').trim())?.[1];
    // A mark is the last paragraph before the tags of its docstring, and may be wrapped.
    const rest = [mark[1]!, ...lines.slice(i + 1, end + 1).map((text) => text.replace(/^ *\*\/? ?/, ''))].join('\n');
    const parts = MARK_PARTS.exec(
      rest
        .split(/\n[\n@]/)[0]!
        .trim()
        .replaceAll('\n', ' '),
    );
    if (parts === null || name === undefined)
      throw new Error(
        `${file}:${i + 1}: expected "Code path: name, step number — text" in the docstring of a function`,
      );
    return [{ codePath: parts[1]!, position: Number(parts[2]), text: parts[3]!, name, file }];
  });
}

function problemsOf(codePath: string, steps: readonly Step[], places: readonly string[]): string[] {
  const positions = steps.filter((step) => step.codePath === codePath).map(({ position }) => position);
  const last = Math.max(0, ...positions);
  const problems = Array.from({ length: last }, (_, i) => i + 1).flatMap((position) => {
    const count = positions.filter((other) => other === position).length;
    return count === 1 ? [] : [`${codePath}: ${count === 0 ? 'no step' : `${count} steps`} ${position}`];
  });
  if (last === 0) problems.push(`${codePath}: no steps`);
  if (!places.includes(codePath)) problems.push(`${codePath}: no place in the document`);
  return problems;
}

function tableOf(steps: readonly Step[]): string {
  const rows = steps
    .toSorted((a, b) => a.position - b.position)
    .map(({ position, name, file, text }) => `| ${position} | \`${name}\` in ${file} | ${text} |`);
  return ['| Step | Where | What |', '|---|---|---|', ...rows].join('\n');
}
