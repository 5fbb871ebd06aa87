/** Helpers for writing the schemas of OpenAPI 3.1, which uses JSON Schema 2020-12, concisely. */

export type Schema = Readonly<Record<string, unknown>>;

export const TEXT: Schema = { type: 'string' };
export const INTEGER: Schema = { type: 'integer' };
export const COUNT: Schema = { type: 'integer', minimum: 0 };
export const FLAG: Schema = { type: 'boolean' };
export const ANYTHING: Schema = {};
export const BASE64: Schema = { type: 'string', contentEncoding: 'base64' };

/** Returns a reference to a schema in `components`. */
export function ref(name: string): Schema {
  return { $ref: `#/components/schemas/${name}` };
}

export function describe(description: string, schema: Schema): Schema {
  return { ...schema, description };
}

export function orNull(schema: Schema): Schema {
  return typeof schema['type'] === 'string' ? { ...schema, type: [schema['type'], 'null'] } : anyOf(schema, NULL);
}

const NULL: Schema = { type: 'null' };

export function anyOf(...schemas: readonly Schema[]): Schema {
  return { anyOf: schemas };
}

export function oneOfTexts(...values: readonly string[]): Schema {
  return { type: 'string', enum: values };
}

export function listOf(items: Schema): Schema {
  return { type: 'array', items };
}

export function mapOf(values: Schema): Schema {
  return { type: 'object', additionalProperties: values };
}

/** Fields whose names end with a question mark are optional, as in TypeScript. */
export function object(fields: Readonly<Record<string, Schema>>): Schema {
  const names = Object.keys(fields);
  const properties = Object.fromEntries(names.map((name) => [name.replace(/\?$/, ''), fields[name]]));
  const required = names.filter((name) => !name.endsWith('?'));
  return { type: 'object', properties, ...(required.length > 0 && { required }) };
}

/** Like `object`, but additional fields are not allowed. */
export function exactly(fields: Readonly<Record<string, Schema>>): Schema {
  return { ...object(fields), additionalProperties: false };
}
