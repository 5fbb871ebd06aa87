/** Draws the tables of benchmarks as bars, so that no number is written down twice. */

const TABLE = /^\|.*\|\n\|[-:| ]+\|\n(?:\|.*\|(?:\n|$))+/gm;
/** The number with which a cell begins, such as `1.46 M` or `5,458`, before its spread. */
const MEDIAN = /^([\d,]+(?:\.\d+)?) ?([kM])?(?= \(|$)/;
const FACTORS: Readonly<Record<string, number>> = { k: 1e3, M: 1e6 };
const OURS = /skarab/i;

const cellsOf = (line: string): string[] =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.replaceAll(/[*`]/g, '').trim());
const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

function rowOf(names: readonly string[], cells: readonly string[], firstColumn: number): string {
  const results = cells.flatMap((cell, column) => {
    const [text, digits, unit = ''] = (column >= firstColumn && MEDIAN.exec(cell)) || [];
    if (text === undefined) return [];
    return [{ name: names[column]!, text, value: Number(digits!.replaceAll(',', '')) * (FACTORS[unit] ?? 1) }];
  });
  if (results.length < 2) return '';
  const largest = Math.max(...results.map(({ value }) => value)) || 1;
  const bars = results.map(({ name, text, value }) => {
    const bar = `<i class="chart-bar${OURS.test(name) ? ' ours' : ''}" style="--share:${(value / largest).toFixed(3)}"></i>`;
    return `<span>${escaped(name)}</span><span>${bar}${text}</span>`;
  });
  return `<div class="chart-row"><b>${escaped(cells.slice(0, firstColumn).join(': '))}</b>${bars.join('')}</div>`;
}

/**
 * Puts a chart before each table that has Skarab's results beside those of others, and folds the table. Each row has
 * its own scale.
 */
export function withCharts(markdown: string): string {
  return markdown.replaceAll(TABLE, (table) => {
    const [names, , ...rows] = table.trim().split('\n').map(cellsOf);
    const firstColumn = names!.findIndex((name) => OURS.test(name));
    const drawn = firstColumn < 1 ? [] : rows.map((cells) => rowOf(names!, cells, firstColumn));
    if (drawn.every((row) => row === '')) return table;
    const caption = names![0]!.includes(',') ? `<b>${escaped(names![0]!)}</b>` : '';
    // Keep the table unfolded if one of its rows has no bars.
    const details = `<details${drawn.includes('') ? ' open' : ''}><summary>All results, as a table</summary>`;
    return `<div class="chart">${caption}${drawn.join('')}</div>\n\n${details}\n\n${table}\n</details>\n`;
  });
}
