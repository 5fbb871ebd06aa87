/**
 * Objects that Aiven's plugin 1.0.0 has written. `npm test -- --record tests/interop/tiered/plugin` records them again.
 */
import { join } from 'node:path';
import { encryptionWith } from './key-ring.ts';
import { sampleSegment } from './sample-segment.ts';

/** The directory with `objects.json`, and with a key pair that is used only for this test data. */
export const PLUGIN_DATA = join(import.meta.dirname, 'plugin-data');

export const PLUGIN_SAMPLE = sampleSegment(2500, 1);

/**
 * Returns the name and the settings of each of the four combinations of compression and encryption. The name is also
 * the key prefix of that format's objects.
 */
export function pluginFormats(chunkSize: number): [string, Record<string, string>][] {
  const compression = { 'compression.enabled': 'true' };
  const encryption = encryptionWith(PLUGIN_DATA, 'test');
  const formats = {
    plain: {},
    compressed: compression,
    encrypted: encryption,
    both: { ...compression, ...encryption },
  };
  const common = { 'chunk.size': String(chunkSize), 'custom.metadata.fields.include': 'OBJECT_PREFIX,OBJECT_KEY' };
  return Object.entries(formats).map(([name, format]) => [name, { ...common, ...format, 'key.prefix': `${name}/` }]);
}
