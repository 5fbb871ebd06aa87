import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { Series } from '../../src/api/common.ts';
import { rate, short, time } from './format.ts';

const HEIGHT = 160;
const MIN_SPAN_S = 30;
/**
 * The charts are drawn on a canvas, which CSS themes don't reach, so these colours must suit both the light and the
 * dark theme.
 */
const LINE = '#6b7cf0';
const GRID = { stroke: '#80889026', width: 1 };
const AXIS = { stroke: '#7d858f', font: '11px system-ui, sans-serif', ticks: { show: false } };

interface ChartProps {
  readonly title: string;
  readonly unit: string;
  readonly series: Series;
  /** The number to show in large type. */
  readonly now: number | undefined;
}

const clockOf = (seconds: number): string => time(seconds * 1000).slice(11, 19);

const spanOf = (first = Date.now() / 1000, last = first): [number, number] => [
  Math.min(first, last - MIN_SPAN_S),
  last,
];

function optionsOf(width: number, onPoint: (plot: uPlot) => void): uPlot.Options {
  return {
    width,
    height: HEIGHT,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    hooks: { setCursor: [onPoint] },
    scales: {
      x: { range: ({ data: [times] }) => spanOf(times[0], times[times.length - 1]) },
      y: { range: (_, __, max) => [0, Math.max(4, max * 1.15)] },
    },
    axes: [
      { ...AXIS, size: 26, space: 90, grid: { show: false }, values: (_, ticks) => ticks.map(clockOf) },
      { ...AXIS, size: 46, space: 36, grid: GRID, values: (_, ticks) => ticks.map(short) },
    ],
    series: [{}, { stroke: LINE, fill: `${LINE}1f`, width: 2, points: { show: ({ data }) => data[0].length < 3 } }],
  };
}

export function Chart({ title, unit, series, now }: ChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const pointed = useRef<HTMLSpanElement>(null);
  const plot = useRef<uPlot>(undefined);

  useEffect(() => {
    const onPoint = ({ cursor: { idx }, data }: uPlot): void => {
      const at = data[0][idx ?? -1];
      if (pointed.current)
        pointed.current.textContent = at === undefined ? '' : `${rate(data[1]![idx!])} at ${clockOf(at)}`;
    };
    const made = new uPlot(optionsOf(box.current!.clientWidth, onPoint), [[], []], box.current!);
    const observer = new ResizeObserver(([entry]) => made.setSize({ width: entry!.contentRect.width, height: HEIGHT }));
    observer.observe(box.current!);
    plot.current = made;
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, []);

  useEffect(() => {
    plot.current!.setData([series.map(([timeMs]) => timeMs / 1000), series.map(([, value]) => value)]);
  }, [series]);

  return (
    <section class="card chart">
      <h2>{title}</h2>
      <p>
        <strong>{rate(now)}</strong> {unit} <span ref={pointed} />
      </p>
      <div ref={box} style={{ height: `${HEIGHT}px` }} role="img" aria-label={`${title} in the last minutes`} />
    </section>
  );
}
