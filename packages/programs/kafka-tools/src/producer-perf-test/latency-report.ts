/**
 * Rates and latencies of written records. This file does no I/O.
 * Source: org.apache.kafka.tools.ProducerPerformance.Stats.
 */
const BYTES_PER_MB = 1024 * 1024;
/** Percentiles are computed from a sample of at most this many latencies. */
const MAX_SAMPLES = 500_000;

interface Sum {
  readonly startMs: number;
  count: number;
  bytes: number;
  latencyMs: number;
  maxLatencyMs: number;
}

const newSum = (startMs: number): Sum => ({ startMs, count: 0, bytes: 0, latencyMs: 0, maxLatencyMs: 0 });

export class LatencyReport {
  readonly #total: Sum;
  #window: Sum;
  readonly #samples: number[] = [];
  readonly #recordsPerSample: number;

  constructor(expectedCount: number, nowMs: number) {
    this.#total = newSum(nowMs);
    this.#window = newSum(nowMs);
    this.#recordsPerSample = Math.max(1, Math.floor(expectedCount / MAX_SAMPLES));
  }

  add(latencyMs: number, bytes: number): void {
    if (this.#total.count % this.#recordsPerSample === 0) this.#samples.push(latencyMs);
    for (const sum of [this.#total, this.#window]) {
      sum.count++;
      sum.bytes += bytes;
      sum.latencyMs += latencyMs;
      sum.maxLatencyMs = Math.max(sum.maxLatencyMs, latencyMs);
    }
  }

  /**
   * Returns a progress line for the records since the previous line. Returns undefined if the previous line is less
   * than `intervalMs` old.
   */
  progress(intervalMs: number, nowMs: number): string | undefined {
    if (nowMs - this.#window.startMs < intervalMs) return undefined;
    const window = this.#window;
    this.#window = newSum(nowMs);
    const { count, latencyMs, maxLatencyMs } = window;
    const average = (latencyMs / count).toFixed(1);
    return `${count} records sent, ${ratesOf(window, nowMs, 1)}, ${average} ms avg latency, ${maxLatencyMs.toFixed(1)} ms max latency.\n`;
  }

  /** Returns the summary line. `kind` is inserted after the number of records. */
  summary(kind: string, nowMs: number): string {
    const { records, averageMs, maxMs, p50Ms, p95Ms, p99Ms, p999Ms } = this.results(nowMs);
    return `${records}${kind} records sent, ${ratesOf(this.#total, nowMs, 6)}, ${averageMs.toFixed(2)} ms avg latency, ${maxMs.toFixed(2)} ms max latency, ${p50Ms} ms 50th, ${p95Ms} ms 95th, ${p99Ms} ms 99th, ${p999Ms} ms 99.9th.\n`;
  }

  /** Returns the volume and the latencies of all records. */
  results(nowMs: number) {
    const { startMs, count, bytes, latencyMs, maxLatencyMs } = this.#total;
    const samples = Float64Array.from(this.#samples).sort();
    const [p50Ms, p95Ms, p99Ms, p999Ms] = [0.5, 0.95, 0.99, 0.999].map(
      (share) => samples[Math.floor(share * samples.length)] ?? 0,
    );
    const latencies = { averageMs: latencyMs / count, maxMs: maxLatencyMs, p50Ms, p95Ms, p99Ms, p999Ms };
    return { records: count, bytes, elapsedMs: nowMs - startMs, ...latencies };
  }
}

function ratesOf({ startMs, count, bytes }: Sum, nowMs: number, digits: number): string {
  const perSecond = 1000 / (nowMs - startMs);
  return `${(count * perSecond).toFixed(digits)} records/sec (${((bytes * perSecond) / BYTES_PER_MB).toFixed(2)} MB/sec)`;
}
