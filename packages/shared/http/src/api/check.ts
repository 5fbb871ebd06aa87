/**
 * Validates request bodies and query parameters against their schemas. Validation stops at the first problem, and names
 * the affected field.
 */
import { type Clock, mapSliced } from '@skarab/base';
import * as v from 'valibot';
import { HttpError } from '../http-error.ts';
import { describedAs, isObject, type Schema } from './schemas.ts';

type Path = readonly (string | number)[];

/** The reason why a request does not fit its schema. */
export interface Problem {
  /** The kind of problem. A null body counts as `missing`. `type` means that the value has the wrong JSON type. */
  readonly kind: 'missing' | 'unknown' | 'type' | 'value';
  /** The keys and indexes that lead to the field. It is empty for the body itself. */
  readonly path: Path;
  /** What is wrong, such as `must be a string`. It is the schema's own message if that has one. */
  readonly reason: string;
  /** The field and the reason, such as `records[0].key must be a string`. */
  readonly message: string;
}

/** Returns the error to throw for a problem. A `v.transform` may also throw an error of its own. */
export type Refuse = (problem: Problem) => Error;

/** The checked values of query parameters. */
export type QueryOf<Entries extends v.ObjectEntries> = v.InferOutput<v.ObjectSchema<Entries, undefined>>;

const badRequest: Refuse = ({ message }) => new HttpError(400, message);

/**
 * Maps valibot's type names to the wording used in error messages. `custom` is described as an object, because all
 * other custom schemas have their own message.
 */
const TYPES: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  boolean: 'true or false',
  array: 'a list',
  custom: 'an object',
};

function kindOf({ type, expected, input, message }: v.BaseIssue<unknown>, path: Path): Problem['kind'] {
  if (expected === 'never') return 'unknown';
  if (input === undefined || (input === null && path.length === 0)) return 'missing';
  return message === `must be ${TYPES[type]}` ? 'type' : 'value';
}

/**
 * Builds the error reason for a schema that has no message of its own. The reason never quotes the value, which may be
 * long or secret.
 */
function reasonOf({ type, expected, input }: v.BaseIssue<unknown>): string {
  if (expected === 'never') return 'is not a known field';
  if (input === undefined) return 'is missing';
  if (type === 'integer') return 'must be an integer';
  if (type === 'non_empty') return 'must not be empty';
  if (type.endsWith('length')) return `must have a length of ${expected}`;
  return expected === null ? 'is invalid' : `must be ${TYPES[type] ?? expected}`;
}

const CONFIG = { abortEarly: true, message: reasonOf };

/**
 * Validates a value against a schema, and returns the converted value. `at` is the value's path in the request body.
 *
 * @throws the error that `refuse` returns, which is HttpError 400 by default.
 */
export function check<Value>(schema: Schema<Value>, value: unknown, refuse = badRequest, at: Path = []): Value {
  const result = v.safeParse(schema, value, CONFIG);
  if (result.success) return result.output;
  const [issue] = result.issues;
  const path = [...at, ...(issue.path ?? []).map(({ key }) => key as string | number)];
  const field = path.map((key, i) => (typeof key === 'number' ? `[${key}]` : i === 0 ? key : `.${key}`)).join('');
  const reason = issue.message;
  throw refuse({ kind: kindOf(issue, path), path, reason, message: `${field || 'The request body'} ${reason}` });
}

/**
 * Checks the declared query parameters and ignores all others. A list schema gets all values of its parameter, and any
 * other schema gets only the first value.
 *
 * @throws the same errors as `check`.
 */
export function checkQuery<Entries extends v.ObjectEntries>(
  entries: Entries,
  query: URLSearchParams,
  refuse?: Refuse,
): QueryOf<Entries> {
  const checked: Record<string, unknown> = {};
  for (const name in entries) {
    const schema = entries[name] as Schema & { readonly wrapped?: Schema };
    const isList = (schema.wrapped ?? schema).type === 'array';
    checked[name] = check(schema, isList ? query.getAll(name) : (query.get(name) ?? undefined), refuse, [name]);
  }
  return checked as QueryOf<Entries>;
}

/** Stands in for a long list until `checkBody` has checked its items. */
class UncheckedList {
  readonly items: readonly unknown[];
  readonly schema: Schema;

  constructor(items: readonly unknown[], schema: Schema) {
    this.items = items;
    this.schema = schema;
  }
}

/**
 * Returns the schema of a long list. Its items are checked after the rest of the body, and the check yields to the
 * event loop regularly. The list must be the body of a declared route, or a top-level field of that body. No transform
 * may read the list.
 */
export function longList<Item>(item: Schema<Item>, maxLength = Number.MAX_SAFE_INTEGER): Schema<Item[]> {
  const deferred = v.pipe(
    v.array(v.unknown()),
    v.maxLength(maxLength, `may have at most ${maxLength} elements`),
    v.transform((items) => new UncheckedList(items, item) as unknown as Item[]),
  );
  return describedAs(v.array(item), deferred);
}

/** Like `check`, for a schema that may have long lists. */
export async function checkBody<Value>(
  schema: Schema<Value>,
  value: unknown,
  clock: Pick<Clock, 'monotonicMs' | 'soon'>,
  refuse?: Refuse,
): Promise<Value> {
  const checkItems = (list: UncheckedList, at: Path): Promise<unknown[]> =>
    mapSliced(clock, list.items, (item, i) => check(list.schema, item, refuse, [...at, i]));
  const body = check(schema, value, refuse);
  if (body instanceof UncheckedList) return (await checkItems(body, [])) as Value;
  for (const [name, field] of isObject(body) ? Object.entries(body) : [])
    if (field instanceof UncheckedList) Object.assign(body as object, { [name]: await checkItems(field, [name]) });
  return body;
}
