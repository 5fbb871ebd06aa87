/**
 * Draws the summary as an SVG image: a dot for each ratio and a bar for its interval, on a logarithmic axis. Ratios of
 * costs are inverted, so that Skarab's wins are always on the right.
 */
import { metrics } from '../report/metrics.ts';
import type { Published } from './published.ts';
import { type SummaryRow, summaryGroups } from './summary-rows.ts';

const WIDTH = 760;
const MARGIN = 20;
const PLOT_LEFT = 310;
const PLOT_RIGHT = 690;
const TOP = 46;
const ROW_HEIGHT = 21;
const GROUP_GAP = 9;
/** The axis shows factors up to 2 to the power of this. Longer bars are clipped. */
const MAX_DOUBLINGS = 5;

/** The image has its own background, because a page's theme may differ from the one that the browser reports. */
const STYLE = `
svg{--page:#fff;--text:#1f2328;--faint:#656d76;--grid:#d8dee4;--win:#0b7a75;--loss:#c2410c}
@media(prefers-color-scheme:dark){svg{--page:#0d1117;--text:#e6edf3;--faint:#9198a1;--grid:#30363d;--win:#3cc9b9;--loss:#fb923c}}
text{font:13px system-ui,-apple-system,"Segoe UI",Helvetica,Arial,sans-serif;fill:var(--text)}
.card{fill:var(--page);stroke:var(--grid)}.title{font-weight:600}.end{text-anchor:end}
.grid{stroke:var(--grid)}.par{stroke:var(--faint)}.tick{font-size:12px;fill:var(--faint);text-anchor:middle}
.win{color:var(--win)}.loss{color:var(--loss)}
.bar{stroke:currentColor;stroke-width:7;stroke-linecap:round;opacity:.35}.ink{fill:currentColor;font-weight:600}
`;

/** Returns by how many doublings Skarab is better: the estimate, and then the ends of its interval. */
function advantageOf({ ratio, metric }: SummaryRow): number[] {
  const sign = metrics[metric].better === 'higher' ? 1 : -1;
  return [ratio.value, ...ratio.interval!].map((value) => sign * Math.log2(value));
}

/** Returns an empty string if nothing is published. */
export function renderChart(all: readonly Published[]): string {
  const groups = summaryGroups(all);
  if (groups.length === 0) return '';

  const advantages = groups.flatMap(({ rows }) => rows.flatMap(advantageOf));
  const low = Math.max(-MAX_DOUBLINGS, Math.floor(Math.min(-1, ...advantages)));
  const high = Math.min(MAX_DOUBLINGS, Math.ceil(Math.max(1, ...advantages)));
  const xOf = (doublings: number): number =>
    Math.round(PLOT_LEFT + (PLOT_RIGHT - PLOT_LEFT) * Math.min(1, Math.max(0, (doublings - low) / (high - low))));
  const ticks = Array.from({ length: high - low + 1 }, (_, index) => low + index);

  const shapes: string[] = [];
  let y = TOP;
  for (const { title, rows } of groups) {
    y += GROUP_GAP;
    shapes.push(text(MARGIN, y, 'title', title));
    const span = `${y + ROW_HEIGHT / 2}v${rows.length * ROW_HEIGHT}`;
    shapes.push(...ticks.map((tick) => `<path class="${tick === 0 ? 'par' : 'grid'}" d="M${xOf(tick)} ${span}"/>`));
    for (const row of rows) {
      y += ROW_HEIGHT;
      shapes.push(renderRow(row, y, xOf));
    }
    y += ROW_HEIGHT;
  }

  return renderImage('Skarab compared with JVM Kafka', y + 46, [
    text(xOf(0) - 10, 24, 'loss ink end', '← JVM Kafka is better'),
    text(xOf(0) + 10, 24, 'win ink', 'Skarab is better →'),
    ...shapes,
    ...ticks.map((tick) => text(xOf(tick), y + 2, 'tick', tick === 0 ? 'equal' : `${2 ** Math.abs(tick)}×`)),
    text(WIDTH / 2, y + 27, 'tick', 'Bars are 95 % confidence intervals.'),
  ]);
}

export function renderImage(title: string, height: number, shapes: readonly string[]): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" role="img">`,
    `<title>${title}</title>`,
    `<style>${STYLE}</style>`,
    `<rect class="card" x=".5" y=".5" width="${WIDTH - 1}" height="${height - 1}" rx="8"/>`,
    ...shapes,
    '</svg>\n',
  ].join('\n');
}

function renderRow(row: SummaryRow, y: number, xOf: (doublings: number) => number): string {
  const [estimate, from, to] = advantageOf(row) as [number, number, number];
  const factor = 2 ** Math.abs(estimate);
  return [
    `<g class="${row.verdict}">`,
    text(MARGIN, y, 'label', row.label),
    `<path class="bar" d="M${xOf(from)} ${y}H${xOf(to)}"/>`,
    `<circle class="ink" cx="${xOf(estimate)}" cy="${y}" r="4.5"/>`,
    text(WIDTH - MARGIN, y, 'ink end', `${factor.toFixed(factor < 2 ? 2 : 1)}×`),
    '</g>',
  ].join('');
}

/** `y` is the middle of the line. */
export const text = (x: number, y: number, classes: string, content: string): string =>
  `<text class="${classes}" x="${x}" y="${y + 4}">${content}</text>`;
