import type { Series } from '../../src/api/common.ts';

const WIDTH = 72;
const HEIGHT = 20;

/** A small chart from zero to the largest value. It is decorative, so the latest value must also be shown as text. */
export function Sparkline({ series }: { readonly series: Series }) {
  const [firstMs = 0, lastMs = 0] = [series[0]?.[0], series.at(-1)?.[0]];
  const largest = Math.max(...series.map(([, value]) => value ?? 0)) || 1;

  // An unknown value leaves a gap in the line.
  const path = series.map(([timeMs, value], index) => {
    if (value === null) return '';
    const x = lastMs === firstMs ? WIDTH : (WIDTH * (timeMs - firstMs)) / (lastMs - firstMs);
    const point = `${x.toFixed(1)} ${(HEIGHT * (1 - value / largest)).toFixed(1)}`;
    return (series[index - 1]?.[1] ?? null) === null ? `M${point}h0` : `L${point}`;
  });

  return (
    <svg
      class={`sparkline ${series.some(([, value]) => value) ? '' : 'flat'}`}
      viewBox={`-1 -1 ${WIDTH + 2} ${HEIGHT + 2}`}
      aria-hidden="true"
    >
      <path d={path.join('')} />
    </svg>
  );
}
