/** Creates the formats that the settings select. */
import { jsonText } from '@skarab/connect-plugins/data';
import { type ConnectorContext, DataError } from '@skarab/connector';
import type { Formats } from '../core/record-file.ts';
import { formatNameOf, type S3Settings, type s3Settings } from '../s3-settings.ts';
import type { Format } from './format.ts';
import { lineFormat } from './line-format.ts';
import { ParquetFormat } from './parquet-format.ts';

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** Creates the formats for values, keys and headers. Call `release` to stop the Parquet thread. */
export async function openFormats({
  settings,
  clock,
  random,
}: ConnectorContext<typeof s3Settings>): Promise<{ formats: Formats; release: () => void }> {
  const parquet = new ParquetFormat(settings['parquet.codec']);
  const gzipLevel = settings['s3.compression.type'] === 'gzip' ? settings['s3.compression.level'] : undefined;

  const createFormat = async (className: string): Promise<Format> => {
    switch (formatNameOf(className)) {
      case 'parquet':
        return parquet;
      case 'avro':
        return (await import('./avro-format.ts')).avroFormat(settings, clock, random);
      case 'json': {
        const options = { decimalFormat: settings['json.decimal.format'], replacesNullWithDefault: false };
        return lineFormat('.json', '\n', gzipLevel, (data) => jsonText(data, options));
      }
      case 'bytearray':
        return lineFormat(settings['format.bytearray.extension'], separatorOf(settings), gzipLevel, ({ value }) => {
          if (value instanceof Uint8Array || typeof value === 'string') return value;
          throw new DataError('The format for byte arrays needs ByteArrayConverter or StringConverter, and no null');
        });
    }
  };

  const formats = {
    value: await createFormat(settings['format.class']),
    key: settings['store.kafka.keys'] ? await createFormat(settings['keys.format.class']) : undefined,
    headers: settings['store.kafka.headers'] ? await createFormat(settings['headers.format.class']) : undefined,
  };
  return { formats, release: () => parquet.close() };
}

function separatorOf(settings: S3Settings): string {
  return settings['format.bytearray.separator'].replace(
    /\\(?:u([\da-fA-F]{4})|(.))/g,
    (_, hex?: string, letter = '') =>
      hex === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
