/**
 * What endpoints read from a request. The context comes from the path, `/contexts/.staging/subjects/…`, or from the subject itself.
 */
import type { SchemaType } from '@skarab/schemas';
import { contextFromPath, contextOf, DEFAULT_CONTEXT, inContext } from '../qualified-subject.ts';
import type { NewSchema } from '../registration.ts';
import type { RegistryState } from '../registry-state.ts';
import { invalidSchema, RestError } from '../rest-error.ts';
import { integerIn, metadataIn, referencesIn, ruleSetIn, stringIn } from './body-fields.ts';
import type { SubjectAccess } from './subject-access.ts';

type Fields = Readonly<Record<string, unknown>>;

const SCHEMA_TYPES: readonly SchemaType[] = ['AVRO', 'JSON', 'PROTOBUF'];

export const ALL_CONTEXTS = ':*:';

export class ApiCall {
  readonly #params: Fields;
  readonly #query: URLSearchParams;
  readonly #body: unknown;
  readonly #state: RegistryState;
  /** What the caller may do. */
  readonly access: SubjectAccess;

  /** `body` is parsed JSON; undefined if there is none. */
  constructor(
    params: Readonly<Record<string, string>>,
    query: URLSearchParams,
    body: unknown,
    state: RegistryState,
    access: SubjectAccess,
  ) {
    this.access = access;
    this.#params = params;
    this.#query = query;
    this.#body = body;
    this.#state = state;
  }

  /** The context that the path names, or else the default context. */
  get context(): string {
    return this.#contextOfPath ?? DEFAULT_CONTEXT;
  }

  /** The subject of the path. If that subject is an alias, this is the alias's target. */
  get subject(): string {
    return this.#resolved(this.givenSubject);
  }

  /** Like `subject`, but read from the query parameter `subject`. */
  get subjectParameter(): string {
    return this.#resolved(inContext(this.context, this.#query.get('subject') ?? ''));
  }

  /** The subject of the path, without resolving an alias. Its name is empty if the path names no subject. */
  get givenSubject(): string {
    return inContext(this.context, this.pathPart('subject'));
  }

  /** The version as the path spells it, such as `3` or `latest`. */
  get version(): string {
    return this.pathPart('version');
  }

  /** The schema ID in the path. Errors: RestError 404 unless it is a 32-bit integer. */
  get id(): number {
    return integerOf(this.pathPart('id'));
  }

  get guid(): string {
    return this.pathPart('guid').toLowerCase();
  }

  /** Returns the prefix of the subjects to list, which includes a context, or `:*:` for all contexts. `whole` is the default if the path has no context. */
  subjectPrefix(whole: string): string {
    const prefix = this.#query.get('subjectPrefix') ?? (this.#contextOfPath === undefined ? whole : '');
    return prefix.startsWith(ALL_CONTEXTS) ? prefix : inContext(this.context, prefix);
  }

  /** Returns a call by the same caller for another subject, such as a subject named in the body. `subject` must include its context. */
  about(subject: string, body?: object): ApiCall {
    return new ApiCall({ subject }, new URLSearchParams(), body, this.#state, this.access);
  }

  /** A parameter of the path. */
  pathPart(name: string): string {
    return (this.#params[name] ?? '') as string;
  }

  parameter(name: string): string | undefined {
    return this.#query.get(name) ?? undefined;
  }

  /** All values of a parameter that may be repeated. */
  parameters(name: string): string[] {
    return this.#query.getAll(name);
  }

  flag(name: string): boolean {
    return this.#query.get(name)?.toLowerCase() === 'true';
  }

  /** Returns the part of a list that the parameters `offset` and `limit` select. Errors: RestError 404 unless they are integers. */
  page<Item>(items: readonly Item[]): readonly Item[] {
    const start = Math.max(0, integerOf(this.#query.get('offset') || '0'));
    const limit = integerOf(this.#query.get('limit') || '0');
    return items.slice(start, limit > 0 ? start + limit : undefined);
  }

  /** The fields of the body. Errors: RestError 422 if there is none, 400 unless it is an object. */
  get fields(): Fields {
    const body = this.#body;
    if (body === undefined || body === null) throw new RestError(422, 'The request has no body');
    if (typeof body === 'object' && !Array.isArray(body)) return body as Fields;
    throw new RestError(400, 'The request body must be a JSON object');
  }

  /** The schema in the body. Errors: RestError 400, 422, 42201. */
  get newSchema(): NewSchema {
    const { schema, schemaType, references, metadata, ruleSet, id, version } = this.fields;
    const typeName = stringIn('schemaType', schemaType) ?? 'AVRO';
    const type = SCHEMA_TYPES.find((known) => known === typeName);
    if (type === undefined) throw invalidSchema(`Invalid schema type ${typeName}`);
    return {
      schema: stringIn('schema', schema) ?? '',
      schemaType: type,
      references: (referencesIn('references', references) ?? []).map(({ name, subject, version: used }) => {
        return { name, subject, version: used };
      }),
      metadata: metadataIn('metadata', metadata),
      ruleSet: ruleSetIn('ruleSet', ruleSet),
      id: positiveIn('id', id),
      version: version === -1 ? version : positiveIn('version', version),
    };
  }

  get #contextOfPath(): string | undefined {
    const { context } = this.#params;
    return context === undefined ? undefined : contextFromPath(context as string);
  }

  #resolved(subject: string): string {
    const alias = this.#state.ownConfig(subject)?.alias;
    return alias ? inContext(contextOf(subject), alias) : subject;
  }
}

function integerOf(text: string): number {
  if (/^-?\d{1,10}$/.test(text) && Number(text) === (Number(text) | 0)) return Number(text);
  throw new RestError(404, 'HTTP 404 Not Found');
}

/** Returns undefined unless the number is positive. Clients send -1 or 0 to let the registry choose. */
function positiveIn(name: string, value: unknown): number | undefined {
  const number = integerIn(name, value) ?? 0;
  return number > 0 ? number : undefined;
}
