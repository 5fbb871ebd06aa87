/** Plots CPU usage and tail latency against the number of idle partitions, as an SVG image with linear axes. */
import { formatValue, type MetricName } from '../report/metrics.ts';
import { IDLE_COUNTS, IDLE_SERIES } from '../scenarios/small-requests.ts';
import { renderImage, text } from './chart.ts';
import { compare, type Published } from './published.ts';

export const PARTITIONS_PLOT = 'benchmarks-partitions.svg';

const PANEL_WIDTH = 290;
const TOP = 70;
const BOTTOM = 240;
/** The outline keeps a label readable where it crosses a line. */
const LABEL_STYLE = 'font-size:10px;text-anchor:middle;stroke:var(--page);stroke-width:3;paint-order:stroke';

interface Level {
  readonly count: number;
  readonly published: Published;
}

/** Returns the published scenarios of the series, by ascending number of idle partitions. */
export function idleLevels(all: readonly Published[]): Level[] {
  return IDLE_COUNTS.flatMap((count) =>
    all.filter(({ name }) => name === `${IDLE_SERIES}-${count}`).map((published) => ({ count, published })),
  );
}

/** Returns an empty string if nothing is published. */
export function renderPartitionsPlot(all: readonly Published[]): string {
  const levels = idleLevels(all);
  if (levels.length === 0) return '';
  return renderImage('The cost of the same traffic beside idle partitions', BOTTOM + 100, [
    ...renderPanel(levels, 'brokerCores', 'Broker cores busy', 45),
    ...renderPanel(levels, 'p99Ms', 'End-to-end p99, ms', 425),
    text(365, BOTTOM + 78, 'win ink end', '● Skarab'),
    text(385, BOTTOM + 78, 'loss ink', '● JVM Kafka'),
  ]);
}

function renderPanel(levels: readonly Level[], metric: MetricName, title: string, left: number): string[] {
  const points = levels.map(({ count, published }) => {
    const { skarab, jvm } = compare(published, metric);
    return { count, x: Math.round(left + (PANEL_WIDTH * count) / IDLE_COUNTS.at(-1)!), skarab: skarab!, jvm: jvm! };
  });
  const highest = Math.max(...points.flatMap(({ skarab, jvm }) => [skarab, jvm]));
  const yOf = (value: number): number => Math.round(BOTTOM - ((BOTTOM - TOP) * value) / highest);

  const renderLine = (system: 'skarab' | 'jvm', colour: string): string[] => [
    `<g class="${colour}">`,
    `<path fill="none" stroke="currentColor" stroke-width="2" d="M${points.map((one) => `${one.x} ${yOf(one[system])}`).join('L')}"/>`,
    ...points.map((point) => {
      const y = yOf(point[system]);
      const isUpper = point.skarab > point.jvm === (system === 'skarab');
      const label = `<text class="ink" style="${LABEL_STYLE}" x="${point.x}" y="${y + (isUpper ? -10 : 18)}">`;
      return `<circle class="ink" cx="${point.x}" cy="${y}" r="4"/>${label}${formatValue(point[system])}</text>`;
    }),
    '</g>',
  ];

  return [
    text(left - 12, 26, 'title', title),
    ...points.map(({ x }) => `<path class="grid" d="M${x} ${TOP}V${BOTTOM}"/>`),
    `<path class="par" d="M${left} ${BOTTOM}h${PANEL_WIDTH}"/>`,
    ...points.map(({ x, count }) => text(x, BOTTOM + 32, 'tick', count.toLocaleString('en'))),
    text(left + PANEL_WIDTH / 2, BOTTOM + 52, 'tick', 'Idle partitions'),
    ...renderLine('jvm', 'loss'),
    ...renderLine('skarab', 'win'),
  ];
}
