import { integer } from '@skarab/config/settings';

/** The settings for measuring the load. */
export const loadSettings = {
  /**
   * The time between the first two samples of the cluster, from which the initial rates are computed. With 0, only
   * replica counts and sizes are used.
   */
  firstSampleMs: integer('metric.first.sample.ms', 3000),
  /** Rates are averaged over about this much time. */
  windowMs: integer('partition.metrics.window.ms', 300_000, 1),
  /**
   * Proposals use each partition's highest byte rates of at least this much time, and at most twice as much. With 0,
   * they use the mean rates.
   */
  peakMs: integer('partition.metrics.peak.retention.ms', 86_400_000),
};
