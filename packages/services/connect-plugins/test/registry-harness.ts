/** Creates the converters that have a registry. */
import { type Logger, silentLogger } from '@skarab/base';
import { type ConverterPlugin, type Data, type Properties, pluginContext } from '@skarab/connector';
import { plugins } from '../src/index.ts';

export type Format = 'Avro' | 'JsonSchema' | 'Protobuf';

export function registryConverter(
  format: Format,
  url: string,
  properties: Properties = {},
  logger: Logger = silentLogger,
  isKey = false,
) {
  const plugin = plugins.find(
    ({ className }) => className.startsWith('io.confluent') && className.endsWith(`.${format}Converter`),
  ) as ConverterPlugin;
  const converter = plugin.create!(
    pluginContext(plugin, { 'schema.registry.url': url, ...properties }, { logger }),
    isKey,
  );
  const encode = async (topic: string, data: Data) => (await converter.encode(topic, data)) as Uint8Array | null;
  const decode = async (topic: string, bytes: Uint8Array | null) => converter.decode(topic, bytes, () => undefined);

  return {
    converter,
    encode,
    decode,
    roundTrip: async (topic: string, data: Data) => decode(topic, await encode(topic, data)),
  };
}
