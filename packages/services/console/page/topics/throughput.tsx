import type { Throughput } from '../../src/api/topics.ts';
import { rate } from '../shared/format.ts';
import { Sparkline } from '../shared/sparkline.tsx';

const ARROWS = { rising: '↗', falling: '↘' };

/** A topic's records per second, with their trend and their recent history. */
export const Rate = ({ topic: { recordsPerSecond, rateHistory, trend } }: { readonly topic: Throughput }) => (
  <>
    {(trend === 'rising' || trend === 'falling') && (
      <span class="quiet" role="img" aria-label={trend} title={`The rate is ${trend}`}>
        {ARROWS[trend]}{' '}
      </span>
    )}
    {rate(recordsPerSecond)}
    <Sparkline series={rateHistory} />
  </>
);
