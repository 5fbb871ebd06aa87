/**
 * The published results in docs/benchmarks.json. Each scenario has its own commit and date, so that a run of some
 * scenarios can replace only these.
 */
import type { MetricName } from '../report/metrics.ts';
import { DISTURBED_CORES, type Report, type ScenarioResult, valuesOf } from '../report/report.ts';
import { geometricMean, MIN_ROUNDS, pairedRatio, type Ratio } from '../stats/ratio.ts';

/** A value for each round that both systems have completed. */
interface Series {
  readonly skarab?: readonly number[];
  readonly jvm?: readonly number[];
}

export interface Published {
  readonly name: string;
  readonly about: string;
  readonly date: string;
  readonly commit: string;
  readonly kafkaVersion: string;
  readonly machine: string;
  readonly rounds: number;
  /** Reasons to trust the results less, as sentences. */
  readonly caveats: readonly string[];
  readonly metrics: Partial<Record<MetricName, Series>>;
}

/** The geometric means of a metric, whose quotient is the ratio. */
export interface Comparison {
  readonly skarab: number | undefined;
  readonly jvm: number | undefined;
  readonly ratio: Ratio | undefined;
}

const NAMES = { skarab: 'Skarab', jvm: 'JVM Kafka' } as const;
const SYSTEMS = ['skarab', 'jvm'] as const;

/**
 * Returns the results of a scenario for publication.
 *
 * @throws Error if they have no confidence interval.
 */
export function toPublished(report: Report, result: ScenarioResult): Published {
  const completed = (system: string): Set<number> =>
    new Set(result.runs.filter((run) => run.system === system && run.error === undefined).map(({ round }) => round));
  const rounds = [...completed('skarab').intersection(completed('jvm'))];
  if (rounds.length < MIN_ROUNDS)
    throw new Error(`skarab and jvm have both completed ${rounds.length} rounds, but an interval needs ${MIN_ROUNDS}`);

  const seriesOf = (metric: MetricName): Series =>
    Object.fromEntries(
      SYSTEMS.flatMap((system) => {
        const values = valuesOf(result.runs, system, metric);
        if (!rounds.every((round) => values.has(round))) return [];
        return [[system, rounds.map((round) => Number(values.get(round)!.toPrecision(4)))]];
      }),
    );
  const { cpus, cpu, node } = report.machine;

  return {
    name: result.name,
    about: result.about,
    date: report.startedAt.slice(0, 10),
    commit: report.commit,
    kafkaVersion: report.kafkaVersion,
    machine: `${cpus} cores (${cpu}), Node.js ${node}`,
    rounds: rounds.length,
    caveats: caveatsOf(result),
    metrics: Object.fromEntries([...result.metrics, 'jitPercent' as const].map((metric) => [metric, seriesOf(metric)])),
  };
}

function caveatsOf({ runs, notWarm }: ScenarioResult): string[] {
  const disturbed = runs.filter(({ measurement }) => (measurement.otherCores ?? 0) > DISTURBED_CORES).length;
  const bySystem = SYSTEMS.flatMap((system) => {
    const failed = runs.filter((run) => run.system === system && run.error !== undefined);
    const reason = failed[0]?.error?.split(/[:\n]/, 1)[0];
    return [
      ...(notWarm.includes(system) ? [`The warm-up of ${NAMES[system]} ended before its CPU time had settled.`] : []),
      ...(failed.length > 0 ? [`${NAMES[system]} failed in ${failed.length} more of the rounds (${reason}).`] : []),
    ];
  });
  const isDisturbed = disturbed >= runs.length / 4;
  const isUnthrottled = runs.some(({ measurement }) => measurement.diskLimitMbPerSecond === 0);
  return [
    ...bySystem,
    ...(isUnthrottled ? ['The disk was not throttled.'] : []),
    ...(isDisturbed ? [`Other processes disturbed ${disturbed} of ${runs.length} runs.`] : []),
  ];
}

/** Returns the published scenarios, in which `fresh` ones replace those of the same name. */
export function merge(old: readonly Published[], fresh: readonly Published[]): Published[] {
  return [...new Map([...old, ...fresh].map((one) => [one.name, one])).values()];
}

/** Formats the JSON file with one line for each metric. */
export function formatPublished(all: readonly Published[]): string {
  const text = JSON.stringify(all, undefined, 1);
  return `${text.replaceAll(/\{\s+"(?:skarab|jvm)": \[[^}]*\}/g, (series) => series.replaceAll(/\s/g, ''))}\n`;
}

export function compare({ metrics }: Published, metric: MetricName): Comparison {
  const { skarab, jvm } = metrics[metric] ?? {};
  return {
    skarab: skarab && centreOf(skarab),
    jvm: jvm && centreOf(jvm),
    ratio: skarab && jvm && pairedRatio(skarab.map((value, round) => [value, jvm[round]!])),
  };
}

/** A single 0 would make the geometric mean 0, so such values have their arithmetic mean. */
const centreOf = (values: readonly number[]): number =>
  values.includes(0) ? values.reduce((total, value) => total + value) / values.length : geometricMean(values);
