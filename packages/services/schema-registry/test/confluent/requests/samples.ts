/** Schemas that several parts of the script use. */

/** `difference` says why the responses differ. */
export type RegistryRequest = readonly [request: string, body?: object | undefined, difference?: string];

export const record = (name: string, ...fields: object[]) => ({
  schema: JSON.stringify({ type: 'record', name, fields }),
});
export const json = (schema: unknown) => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });
export const proto = (text: string) => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${text}` });
export const fixed = (size: number) => ({ schema: JSON.stringify({ type: 'fixed', name: 'F', size }) });

export const a = { name: 'a', type: 'int' };
export const b = { name: 'b', type: 'string' };
export const one = record('R', a);
export const two = record('R', a, { ...b, default: '' });
export const three = record('R', a, { ...b, default: '' }, { name: 'c', type: 'long', default: 0 });
export const int = { schema: '"int"' };
export const long = { schema: '"long"' };
export const string = { schema: '"string"' };
/** The GUID of `one`. */
export const ONE = 'e4d94c3f-c345-bad6-d759-ac6f42ea94f7';
