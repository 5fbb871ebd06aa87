/**
 * Tracks anomalies across snapshots, and decides when each is reported and when self-healing starts. Times are
 * milliseconds since the epoch.
 */
import type { AnomalySettings } from '../anomaly-settings.ts';
import { ANOMALY_KINDS, type AnomalyKind, type DetectedAnomaly } from './find-anomalies.ts';

export interface Anomaly {
  finding: DetectedAnomaly;
  readonly sinceMs: number;
  isReported: boolean;
  /** The latest self-healing attempt: its time, and whether it started an execution. */
  healing?: { readonly atMs: number; readonly hasStarted: boolean };
}

const SWITCHES = {
  'dead-broker': 'healsDeadBrokers',
  'failed-disk': 'healsDisks',
  'full-disk': 'healsDisks',
  'under-replication': 'healsTopics',
  'slow-broker': 'healsSlowBrokers',
  'violated-goal': 'healsGoals',
} as const;

export const keyOf = ({ kind, subject }: DetectedAnomaly): string => `${kind}/${subject}`;

export class AnomalyTracker {
  /**
   * Counts the self-healing attempts. `waitedMs` is the time from the detection of an anomaly to the start of its
   * healing, summed over all started attempts.
   */
  readonly healings = { started: 0, failed: 0, waitedMs: 0 };
  /** For each kind of anomaly: how many have been reported, and when the first and the latest were detected. */
  readonly history = new Map<AnomalyKind, { count: number; firstMs: number; lastMs: number }>();
  readonly #settings: AnomalySettings;
  #current = new Map<string, Anomaly>();
  #lastStop: { readonly executionId: string; readonly seenMs: number } | undefined;

  constructor(settings: AnomalySettings) {
    this.#settings = settings;
  }

  /** The anomalies that have lasted long enough to be reported. */
  get reported(): Anomaly[] {
    return [...this.#current.values()].filter(({ isReported }) => isReported);
  }

  mayHeal(kind: AnomalyKind): boolean {
    return this.#settings.heals && this.#settings[SWITCHES[kind]];
  }

  /**
   * Records the findings of a new snapshot. Returns the anomalies that are due to be reported now, and the reported
   * ones that have ended.
   */
  update(findings: readonly DetectedAnomaly[], nowMs: number): { found: Anomaly[]; ended: Anomaly[] } {
    const before = this.#current;
    this.#current = new Map();
    for (const finding of findings) {
      const anomaly = before.get(keyOf(finding)) ?? { finding, sinceMs: nowMs, isReported: false };
      anomaly.finding = finding;
      this.#current.set(keyOf(finding), anomaly);
    }

    const found = [...this.#current.values()].filter(
      ({ isReported, sinceMs }) => !isReported && nowMs - sinceMs >= this.#settings.alertMs,
    );
    for (const anomaly of found) {
      const { finding, sinceMs } = anomaly;
      const { count = 0, firstMs = sinceMs } = this.history.get(finding.kind) ?? {};
      this.history.set(finding.kind, { count: count + 1, firstMs, lastMs: sinceMs });
      anomaly.isReported = true;
    }

    const ended = [...before].flatMap(([key, anomaly]) =>
      anomaly.isReported && !this.#current.has(key) ? [anomaly] : [],
    );
    return { found, ended };
  }

  onHealing(anomaly: Anomaly, atMs: number, hasStarted: boolean): void {
    anomaly.healing = { atMs, hasStarted };
    this.healings[hasStarted ? 'started' : 'failed']++;
    if (hasStarted) this.healings.waitedMs += atMs - anomaly.sinceMs;
  }

  /** Pauses all self-healing, which would otherwise start the moves again that someone has just stopped. */
  onStopped(executionId: string, nowMs: number): void {
    if (this.#lastStop?.executionId !== executionId) this.#lastStop = { executionId, seenMs: nowMs };
  }

  /** Returns the most urgent anomaly that may be healed now. */
  nextToHeal(nowMs: number): Anomaly | undefined {
    const { deadHealingMs, healingMs } = this.#settings;
    if (this.#lastStop !== undefined && nowMs - this.#lastStop.seenMs < healingMs) return undefined;
    const isDue = ({ finding: { kind, fix }, sinceMs, healing }: Anomaly): boolean =>
      fix !== undefined &&
      this.mayHeal(kind) &&
      nowMs - sinceMs >= (kind === 'dead-broker' ? deadHealingMs : healingMs) &&
      (healing === undefined || nowMs - healing.atMs >= healingMs);
    const urgency = ({ finding }: Anomaly): number => ANOMALY_KINDS.indexOf(finding.kind);
    return this.reported.filter(isDue).sort((a, b) => urgency(a) - urgency(b))[0];
  }
}
