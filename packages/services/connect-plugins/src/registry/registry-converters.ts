/**
 * The schema registry converters for Avro, JSON Schema and Protobuf. Their code is loaded when the first record needs
 * it.
 */
import { ConfigError, type Converter, defineConverter } from '@skarab/connector';
import type { ConnectFormat } from './connect-format.ts';
import {
  avroSettings,
  checkSettings,
  jsonSchemaSettings,
  protobufSettings,
  type RegistryContext,
} from './registry-settings.ts';

function lazyConverter(context: RegistryContext, isKey: boolean, loadFormat: () => Promise<ConnectFormat>): Converter {
  checkSettings(context);
  let loaded: Converter | undefined;
  let loading: Promise<Converter> | undefined;

  const open = async (): Promise<Converter> => {
    const { openConverter } = await import('./registry-converter.ts');
    loaded = await openConverter(context, isKey, await loadFormat());
    return loaded;
  };

  const load = (): Promise<Converter> => {
    loading ??= open();
    return loading;
  };

  return {
    encode(topic, data) {
      if (data.value === null || data.value === undefined) return null;
      return loaded === undefined
        ? load().then((converter) => converter.encode(topic, data))
        : loaded.encode(topic, data);
    },
    decode(topic, bytes, header) {
      if (bytes === null) return { value: null };
      return loaded === undefined
        ? load().then((converter) => converter.decode(topic, bytes, header))
        : loaded.decode(topic, bytes, header);
    },
    close: () => loaded?.close?.(),
  };
}

export const registryConverters = [
  defineConverter({
    className: 'io.confluent.connect.avro.AvroConverter',
    settings: avroSettings,
    create: (context, isKey) =>
      lazyConverter(context, isKey, async () =>
        (await import('./avro/avro-format.ts')).avroFormat(context.settings, context.logger),
      ),
  }),
  defineConverter({
    className: 'io.confluent.connect.json.JsonSchemaConverter',
    settings: jsonSchemaSettings,
    create: (context, isKey) =>
      lazyConverter(context, isKey, async () =>
        (await import('./json-schema/json-schema-format.ts')).jsonSchemaFormat(context.settings, context.logger),
      ),
  }),
  defineConverter({
    className: 'io.confluent.connect.protobuf.ProtobufConverter',
    settings: protobufSettings,
    create(context, isKey) {
      if (context.settings['optional.for.nullables'] && context.settings['wrapper.for.nullables'])
        throw new ConfigError('wrapper.for.nullables', 'true', 'Set either this or optional.for.nullables');
      return lazyConverter(context, isKey, async () =>
        (await import('./protobuf/protobuf-format.ts')).protobufFormat(context.settings, context.logger),
      );
    },
  }),
];
