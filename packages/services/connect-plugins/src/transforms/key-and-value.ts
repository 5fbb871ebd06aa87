/** Most transforms exist twice: as `NAME$Key` and as `NAME$Value`. */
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

/** Changes the key or the value of a record, which is null and never undefined if it is missing. It may also replace the headers. */
export type Change = (data: Data, record: ConnectRecord) => Data & { readonly headers?: readonly Header[] };

/** Defines both transforms of a name. */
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

/** Declares a list of names that must not be empty. */
export const namesSetting = (documentation: string) =>
  setting.list(documentation, {
    check: (names) =>
      names.length === 0 || names.includes('') ? 'The list and its names must not be empty' : undefined,
  });

/** Refuses an empty text. */
export const nonEmpty = (text: string): string | undefined => (text === '' ? 'String must be non-empty' : undefined);
