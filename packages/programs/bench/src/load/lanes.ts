/** Repeats one operation in several concurrent loops (lanes), and measures it. */
import { type LoadMarks, now, type RawLoadResult, Samples } from '@skarab/load';

export interface LaneOptions {
  /** The number of lanes. */
  readonly connections: number;
  readonly seconds: number;
}

/** In the result, each call of `operation` counts as one request. One unmeasured call comes first, as a warm-up. */
export async function repeatOnLanes(
  operation: () => Promise<void>,
  { connections, seconds }: LaneOptions,
  marks: LoadMarks,
): Promise<RawLoadResult> {
  const latencies = new Samples();
  let requests = 0;
  await operation();
  marks.onBegin();
  const start = now();

  const lane = async (): Promise<void> => {
    while (now() < start + seconds * 1000) {
      const startedAt = now();
      await operation();
      latencies.add(now() - startedAt);
      requests++;
    }
  };

  await Promise.all(Array.from({ length: connections }, lane));
  marks.onEnd();
  return { requests, bytes: 0, seconds: (now() - start) / 1000, latencies };
}
