/** The output of `ls`. This file does no I/O. Source: org.apache.kafka.shell.command.LsCommandHandler. */
import { widthOf } from '../columns.ts';
import { type FoundNode, nodesIn } from './find-nodes.ts';

/** Returns the names of files, and then the contents of directories, in as many columns as fit into `width`. */
export function listingLines(found: readonly FoundNode[], width = 0): string[] {
  const isFile = ({ node }: FoundNode): boolean => typeof node === 'string';
  const files = found.filter(isFile).map(({ name }) => name);
  const lines = inColumns(files, width);
  let isFirst = files.length === 0;
  for (const { name, node } of found.filter((one) => !isFile(one))) {
    const names = nodesIn(node).map(([child]) => child);
    if (found.length > 1) {
      if (names.length > 0) lines.push(...(isFirst ? [] : ['']), `${name}:`);
      isFirst = false;
    }
    lines.push(...inColumns(names, width));
  }
  return lines;
}

function inColumns(names: readonly string[], width: number): string[] {
  for (let count = Math.floor(width / 4); count > 1; count--) {
    const height = Math.ceil(names.length / count);
    const columns = Array.from({ length: count }, (_, at) => names.slice(at * height, (at + 1) * height));
    const widths = columns.map((column) => (column.length === 0 ? 0 : widthOf(column, 0) + 2));
    if (widths.at(-1) === 0 || widths.reduce((sum, one) => sum + one, 0) > width) continue;
    return Array.from({ length: height }, (_, line) =>
      columns.map((column, at) => column[line]?.padEnd(at === count - 1 ? 0 : widths[at]!) ?? '').join(''),
    );
  }
  return [...names];
}
