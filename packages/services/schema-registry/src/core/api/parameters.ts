/** The query parameters of all endpoints. */
import { checkQuery, integer, orDigits, type QueryOf, type Schema } from '@skarab/http/api';
import * as v from 'valibot';
import { LIFECYCLES } from '../association-table.ts';
import { RestError } from '../rest-error.ts';

/** A boolean parameter, which is false unless its value is `true` in any letter case. */
const FLAG = v.pipe(
  v.unknown(),
  v.transform((text) => String(text).toLowerCase() === 'true'),
  v.boolean(),
);
const TEXT = v.optional(v.string());
const STRINGS = v.array(v.string());

/** Makes an empty string count as a missing parameter. */
function unlessEmpty<Value>(schema: Schema<Value>) {
  return v.pipe(
    TEXT,
    v.transform((text): unknown => text || undefined),
    v.optional(schema),
  );
}

const NUMBER = unlessEmpty(orDigits(integer(-(2 ** 31), 2 ** 31 - 1)));

const PARAMETERS = {
  aliases: FLAG,
  associationType: STRINGS,
  cascadeLifecycle: FLAG,
  context: TEXT,
  contextPrefix: TEXT,
  defaultToGlobal: FLAG,
  deleted: FLAG,
  deletedAsNegative: FLAG,
  deletedOnly: FLAG,
  dryRun: FLAG,
  fetchMaxId: FLAG,
  findTags: STRINGS,
  force: FLAG,
  format: TEXT,
  key: STRINGS,
  latestOnly: FLAG,
  lifecycle: unlessEmpty(v.picklist(LIFECYCLES)),
  limit: NUMBER,
  normalize: FLAG,
  offset: NUMBER,
  permanent: FLAG,
  recursive: FLAG,
  referenceFormat: TEXT,
  resourceType: TEXT,
  ruleType: TEXT,
  subject: TEXT,
  subjectPrefix: TEXT,
  value: STRINGS,
  verbose: FLAG,
};

export type Query = QueryOf<typeof PARAMETERS>;

/** The pagination parameters. */
export const PAGE = ['offset', 'limit'] as const;
/** The parameters that choose how a schema is shown. */
export const VIEW = ['format', 'referenceFormat'] as const;
/** The parameters that select associations. */
export const FILTER = ['resourceType', 'associationType', 'lifecycle'] as const;

const ABSENT = checkQuery(PARAMETERS, new URLSearchParams());

/** Returns the validators for the named query parameters, for an endpoint's `query`. */
export function parameters(...names: readonly (keyof Query)[]): v.ObjectEntries {
  return Object.fromEntries(names.map((name) => [name, PARAMETERS[name]]));
}

/**
 * Parses the query. Parameters that the endpoint does not declare count as missing.
 *
 * @throws RestError 404 for an invalid value, as in Confluent's registry.
 */
export function parseQuery(declared: v.ObjectEntries, query: URLSearchParams): Query {
  if (query.size === 0) return ABSENT;
  return { ...ABSENT, ...checkQuery(declared, query, () => new RestError(404, 'HTTP 404 Not Found')) };
}
