/**
 * The report of a benchmark, which is also its JSON file.
 */
import { pairedRatio, type Ratio } from '../stats/ratio.ts';
import type { Measurement, MetricName } from './metrics.ts';

/** One run of a scenario on one system. */
export interface Run {
  readonly scenario: string;
  readonly system: string;
  /** 0 during the warm-up. */
  readonly round: number;
  /** Empty if the run failed. */
  readonly measurement: Measurement;
  /** Set if the run failed. */
  readonly error?: string;
}

export interface ScenarioInfo {
  readonly name: string;
  /** Describes the load and the measurement. */
  readonly about: string;
  /** Rows of the table. The first metric is also in the overview. */
  readonly metrics: readonly MetricName[];
}

export interface ScenarioResult extends ScenarioInfo {
  /** The measured runs, and any that failed. */
  readonly runs: readonly Run[];
  readonly warmupRuns: readonly Run[];
  /** The systems whose warm-up had to end before they were warm. */
  readonly notWarm: readonly string[];
}

export interface Report {
  readonly startedAt: string;
  readonly seconds: number;
  /** Ends in `-dirty` if a package had uncommitted changes. */
  readonly commit: string;
  readonly kafkaVersion: string;
  readonly machine: Readonly<Record<string, string | number>>;
  readonly settings: Readonly<Record<string, string | number | boolean>>;
  /** The first system is compared with the others. */
  readonly systems: readonly string[];
  readonly scenarios: readonly ScenarioResult[];
}

/** A run's results are unreliable if other processes use more than this many cores. */
export const DISTURBED_CORES = 0.3;

/** Returns a system's values of a metric, by round. */
export function valuesOf(runs: readonly Run[], system: string, metric: MetricName): Map<number, number> {
  return new Map(
    runs.flatMap((run): [number, number][] => {
      const value = run.measurement[metric];
      return run.system === system && Number.isFinite(value) ? [[run.round, value!]] : [];
    }),
  );
}

/** Compares two systems in the rounds in which both have a value. */
export function ratioOf(runs: readonly Run[], ours: string, theirs: string, metric: MetricName): Ratio | undefined {
  const others = valuesOf(runs, theirs, metric);
  const paired = [...valuesOf(runs, ours, metric)].filter(([round]) => others.has(round));
  return pairedRatio(paired.map(([round, value]) => [value, others.get(round)!]));
}

/** Returns the error's message and those of its causes. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}: ${describeError(error.cause)}`;
}
