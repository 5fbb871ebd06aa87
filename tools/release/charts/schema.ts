/**
 * The part of JSON Schema that describes the values of a chart. Each value has a default and a sentence, from which
 * values.yaml is written too.
 */

export interface Schema {
  readonly description?: string;
  readonly default?: unknown;
  readonly properties?: Fields;
  readonly [keyword: string]: unknown;
}

export type Fields = Readonly<Record<string, Schema>>;

export const text = (pattern?: string): Schema => ({ type: 'string', ...(pattern !== undefined && { pattern }) });
export const flag: Schema = { type: 'boolean' };
export const integer = (minimum: number): Schema => ({ type: 'integer', minimum });
export const oneOf = (...choices: readonly unknown[]): Schema => ({ enum: choices });
export const listOf = (items: Schema): Schema => ({ type: 'array', items });
export const mapOf = (values: Schema): Schema => ({ type: 'object', additionalProperties: values });

/** An object that is passed through to Kubernetes, which validates it. */
export const passedOn = (...required: readonly string[]): Schema => ({ type: 'object', required });

/**
 * An object with no other than these fields. Those with a default are required, because Helm removes a value that is
 * set to null.
 */
export function group(properties: Fields): Schema {
  const required = Object.keys(properties).filter((name) => isValue(properties[name]!));
  return { type: 'object', properties, required, additionalProperties: false };
}

export const value = (schema: Schema, fallback: unknown, description: string): Schema => ({
  ...schema,
  description,
  default: fallback,
});

const isValue = (schema: Schema): boolean => 'default' in schema || fieldsOf(schema).length > 0;

function fieldsOf({ properties = {} }: Schema): [string, Schema][] {
  return Object.entries(properties).filter(([, field]) => isValue(field));
}

/** Returns the lines of values.yaml. JSON is also YAML. */
export function valuesLines(schema: Schema): string[] {
  return fieldsOf(schema).flatMap(([name, field]) =>
    'default' in field
      ? [`# ${field.description}`, `${name}: ${JSON.stringify(field.default)}`]
      : [`${name}:`, ...valuesLines(field).map((line) => `  ${line}`)],
  );
}
