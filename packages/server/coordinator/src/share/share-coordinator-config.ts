/**
 * Configuration of the share coordinator.
 *
 * The host owns the options of the topic itself (`share.coordinator.state.topic.*`, except for pruning).
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorConfig.
 */

/** Kafka's name and default of each option. */
const shareCoordinatorOptions = {
  snapshotUpdateRecordsPerSnapshot: {
    name: 'share.coordinator.snapshot.update.records.per.snapshot',
    default: 500,
  },
  writeTimeoutMs: { name: 'share.coordinator.write.timeout.ms', default: 5000 },
  /** With -1, a batch does not linger: it is closed as soon as the host collects the coordinator's effects. */
  appendLingerMs: { name: 'share.coordinator.append.linger.ms', default: -1 },
  pruneIntervalMs: { name: 'share.coordinator.state.topic.prune.interval.ms', default: 300_000 },
  coldPartitionSnapshotIntervalMs: {
    name: 'share.coordinator.cold.partition.snapshot.interval.ms',
    default: 300_000,
  },
};

/** The configuration of the share coordinator. It does not change while the coordinator runs. */
export type ShareCoordinatorConfig = {
  readonly [Field in keyof typeof shareCoordinatorOptions]: (typeof shareCoordinatorOptions)[Field]['default'];
};

/**
 * Builds the configuration by calling `lookUp` with Kafka's name of each option. If `lookUp` returns undefined, the
 * default applies.
 */
export function shareCoordinatorConfigFrom(lookUp: (name: string) => number | undefined): ShareCoordinatorConfig {
  const entries = Object.entries(shareCoordinatorOptions);
  const values = entries.map(([field, option]) => [field, lookUp(option.name) ?? option.default]);
  return Object.fromEntries(values) as ShareCoordinatorConfig;
}

/** Returns the default configuration with `fields` overridden. */
export function newShareCoordinatorConfig(fields: Partial<ShareCoordinatorConfig> = {}): ShareCoordinatorConfig {
  return { ...shareCoordinatorConfigFrom(() => undefined), ...fields };
}
