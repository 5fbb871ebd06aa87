/** Checks the object store of tiered storage, as a node with these properties would use it. */
import { ConfigError, foregroundClock, KafkaError, silentLogger } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import { openThreadedStore, parseStoreSettings } from '@skarab/tiered';
import { type Finding, failed, ok, warning } from './finding.ts';

/**
 * Checks the object store. The check keeps its cache in memory. The cache on disk belongs to the node, which may be
 * running.
 */
export async function* checkTieredStore(config: BrokerConfig, timeoutMs: number): AsyncGenerator<Finding> {
  if (!config.get('remote.log.storage.system.enable')) {
    yield ok('Store', 'tiered storage is not enabled (remote.log.storage.system.enable)');
    return;
  }

  const prefix = config.get('remote.log.storage.manager.impl.prefix');
  const advice = `Check the properties that begin with ${prefix}`;

  try {
    const settings = parseStoreSettings(config.originals, prefix);
    for (const note of settings.notes) yield warning('Store', note, 'Remove or correct it.');
    const own = { ...settings, timeoutMs, caches: { ...settings.caches, disk: undefined } };
    const store = await openThreadedStore(own, { clock: foregroundClock, logger: silentLogger });
    await store.check(new AbortController().signal).finally(() => store.close());
    yield ok('Store', 'an object was written, read, listed and deleted');
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    yield failed(
      'Store',
      error.message,
      error instanceof ConfigError ? advice : `${advice}, and run this where the node runs, as its user.`,
    );
  }
}
