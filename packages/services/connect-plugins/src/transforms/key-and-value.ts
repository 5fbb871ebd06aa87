/** Defines the two variants that most transforms have: `NAME$Key` and `NAME$Value`. */
import {
  type ConnectRecord,
  type Data,
  defineTransform,
  type Header,
  type PluginContext,
  type PluginSettings,
  setting,
  type TransformPlugin,
} from '@skarab/connector';

export const PACKAGE = 'org.apache.kafka.connect.transforms';

/**
 * Transforms the key or the value of a record. A missing key or value is passed as null, never as undefined. The result
 * may also replace the record's headers.
 */
export type Change = (data: Data, record: ConnectRecord) => Data & { readonly headers?: readonly Header[] };

/** Defines the `$Key` and `$Value` variants of a transform. */
export function keyAndValue<Table extends PluginSettings>(
  name: string,
  settings: Table,
  create: (context: PluginContext<Table>) => Change,
): TransformPlugin<Table>[] {
  const define = (side: 'Key' | 'Value'): TransformPlugin<Table> =>
    defineTransform({
      className: `${PACKAGE}.${name}$${side}`,
      settings,
      create(context) {
        const change = create(context);
        return (record) => {
          const before =
            side === 'Key'
              ? { schema: record.keySchema, value: record.key ?? null }
              : { schema: record.valueSchema, value: record.value ?? null };
          const { schema, value, headers = record.headers } = change(before, record);
          return side === 'Key'
            ? { ...record, keySchema: schema, key: value, headers }
            : { ...record, valueSchema: schema, value, headers };
        };
      },
    });

  return [define('Key'), define('Value')];
}

/** Declares a setting whose value is a non-empty list of names. */
export const namesSetting = (documentation: string) =>
  setting.list(documentation, {
    check: (names) =>
      names.length === 0 || names.includes('') ? 'The list and its names must not be empty' : undefined,
  });

/** A setting check that rejects the empty string. */
export const nonEmpty = (text: string): string | undefined => (text === '' ? 'String must be non-empty' : undefined);
