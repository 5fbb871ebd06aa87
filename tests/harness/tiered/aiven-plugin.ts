/** Configures a broker for tiered storage with Aiven's plugin. JVM Kafka and Skarab take the same properties. */

/**
 * Returns the properties of a broker that tiers to a directory, which must exist.
 *
 * `classPath` is the field `aiven` of `requireThirdParty(t, 'aiven')`, and `store` has more settings of the plugin,
 * without `rsm.config.`.
 *
 * @example
 * const properties = aivenBrokerProperties(software.aiven, directory, { 'compression.enabled': 'true' });
 * const broker = await jvm.startBroker({ properties });
 */
export function aivenBrokerProperties(
  classPath: string,
  root: string,
  store: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const settings = Object.entries({ ...aivenStoreProperties(root), ...store });
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'remote.log.storage.manager.class.path': classPath,
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'remote.log.manager.task.interval.ms': '500',
    'log.retention.check.interval.ms': '500',
    'log.initial.task.delay.ms': '500',
    'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
    ...Object.fromEntries(settings.map(([name, value]) => [`rsm.config.${name}`, value])),
  };
}

/** Returns the settings of the plugin for a directory. Its stores for S3, GCS and Azure are not on Maven Central. */
function aivenStoreProperties(root: string): Record<string, string> {
  return {
    'storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
    'storage.root': root,
    'chunk.size': String(4 << 20),
  };
}
