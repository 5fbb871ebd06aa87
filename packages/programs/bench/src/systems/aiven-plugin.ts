/**
 * Configures JVM Kafka for tiered storage with Aiven's plugin. The plugin has the cache, the prefetch and the limit on
 * uploads that its README recommends.
 */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { JvmInstallation } from './jvm-installation.ts';
import type { Properties } from './node-files.ts';
import { runCommand } from './program.ts';
import { interopInstaller, javaSources } from './repository.ts';

const MIB = 1 << 20;

/** Installs the plugin if it is missing, and returns the properties of one broker, whose cache is in `directory`. */
export async function aivenProperties(jvm: JvmInstallation, bucketUrl: string, directory: string): Promise<Properties> {
  const installed = await runCommand({ program: interopInstaller, args: ['aiven'] });
  const jars = join(installed.trim(), 'aiven', '*');

  return {
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'remote.log.storage.manager.class.path': `${jars}:${await jvm.compile(join(javaSources, 'plugin'), jars)}`,
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rsm.config.storage.backend.class': 'HttpStorage',
    'rsm.config.storage.bucket.url': bucketUrl,
    'rsm.config.chunk.size': String(4 * MIB),
    'rsm.config.fetch.chunk.cache.class': 'io.aiven.kafka.tieredstorage.fetch.cache.DiskChunkCache',
    'rsm.config.fetch.chunk.cache.path': await mkdtemp(join(directory, 'cache-')),
    'rsm.config.fetch.chunk.cache.size': String(16_384 * MIB),
    'rsm.config.fetch.chunk.cache.prefetch.max.size': String(16 * MIB),
    // The default is the number of cores, which would limit the prefetch on a small machine.
    'rsm.config.fetch.chunk.cache.thread.pool.size': '16',
    'rsm.config.upload.rate.limit.bytes.per.second': String(100 * MIB),
  };
}
