/**
 * The schemas that JSON APIs need besides valibot's own. Use them for objects in requests, because valibot's object
 * schemas accept a list as an object, and drop keys such as `constructor`.
 *
 * OpenAPI describes a valibot pipe by its last schema and the actions after that schema. So a pipe can accept more than
 * it documents, such as `"7"` for a number.
 */
import * as v from 'valibot';

/** A schema whose checked values have the type `Value`. */
export type Schema<Value = unknown> = v.GenericSchema<unknown, Value>;

type Frozen<Value> = Value extends object ? { readonly [Key in keyof Value]: Frozen<Value[Key]> } : Value;

/** The read-only type of the JSON that a schema describes. */
export type Shape<Of extends v.GenericSchema> = Frozen<v.InferOutput<Of>>;

type Fields<Entries extends v.ObjectEntries> = v.InferOutput<v.ObjectSchema<Entries, undefined>>;

/** TypeScript's standard library does not declare `JSON.isRawJSON` yet. */
const { isRawJSON } = JSON as unknown as { readonly isRawJSON: (value: unknown) => boolean };

/**
 * Returns whether a value is a JSON object. A result of `JSON.rawJSON`, in which a parser keeps the digits of a long
 * number, does not count as one.
 */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !isRawJSON(value);
}

/** Returns a schema that validates like `schema`, but appears in the OpenAPI document as `description`. */
export function describedAs<Value>(description: v.GenericSchema, schema: Schema<Value>): Schema<Value> {
  // The OpenAPI converter reads `pipe` if there is one, whereas validation ignores it.
  return { ...schema, pipe: [description] } as Schema<Value>;
}

/** Accepts any object, and passes it on unchanged. */
export const ANY_OBJECT = describedAs(
  v.record(v.string(), v.unknown()),
  v.custom<Readonly<Record<string, unknown>>>(isObject),
);

/**
 * An object that rejects unknown fields. It reports them before any other problem, because a misspelled field would
 * also count as missing.
 */
export function object<Entries extends v.ObjectEntries>(entries: Entries): Schema<Fields<Entries>> {
  const hasKnownFields = v.rawCheck<Readonly<Record<string, unknown>>>(({ dataset, addIssue }) => {
    if (!dataset.typed) return;
    const input = dataset.value;
    for (const key in input)
      if (!Object.hasOwn(entries, key))
        return addIssue({
          expected: 'never',
          path: [{ type: 'object', origin: 'key', input, key, value: input[key] }],
        });
  });
  const checked = v.pipe(ANY_OBJECT, hasKnownFields, v.object<v.ObjectEntries>(entries));
  return describedAs(v.strictObject(entries), checked) as Schema<Fields<Entries>>;
}

/** An object that drops unknown fields. */
export function tolerantObject<Entries extends v.ObjectEntries>(entries: Entries): Schema<Fields<Entries>> {
  return v.pipe(ANY_OBJECT, v.object<v.ObjectEntries>(entries)) as Schema<Fields<Entries>>;
}

/** An object with arbitrary keys, whose values must all match the same schema. */
export function mapOf<Value>(value: Schema<Value>): Schema<Record<string, Value>> {
  const checked = v.pipe(
    ANY_OBJECT,
    v.transform((fields) => new Map(Object.entries(fields))),
    v.map(v.string(), value),
    v.transform((map) => Object.fromEntries(map)),
  );
  return describedAs(v.record(v.string(), value), checked);
}

/** A field that may be missing or null. Both become undefined. */
export function maybe<Value>(schema: Schema<Value>) {
  return v.pipe(
    v.nullish(schema),
    v.transform((value) => value ?? undefined),
  );
}

/** An integer from `min` to `max`, both included. */
export function integer(min: number, max = Number.MAX_SAFE_INTEGER): Schema<number> {
  const message = `must be an integer from ${min} to ${max}`;
  return v.pipe(v.number(message), v.integer(message), v.minValue(min, message), v.maxValue(max, message));
}

export const INTEGER: Schema<number> = v.pipe(v.number(), v.integer());
/** An integer that is not negative. */
export const COUNT: Schema<number> = v.pipe(INTEGER, v.minValue(0));

/** Also accepts the integer as a string, which is how query parameters arrive. */
export function orDigits(schema: Schema<number>): Schema<number> {
  const convert = (value: unknown): unknown =>
    typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value;
  return v.pipe(v.unknown(), v.transform(convert), schema);
}

/** Adds a sentence to the schema's description in the OpenAPI document. */
export function noted<Value>(note: string, schema: Schema<Value>): Schema<Value> {
  return describedAs(v.pipe(schema, v.description(note)), schema);
}

/** Makes the schema a named component in OpenAPI. Code generators use `title` as the name of the type. */
export function titled<Value>(title: string, schema: Schema<Value>): Schema<Value> {
  return describedAs(v.pipe(schema, v.title(title)), schema);
}
