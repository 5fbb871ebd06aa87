/**
 * The parsed view of a request that endpoints work with. The schema context comes from the path, as in
 * `/contexts/.staging/subjects/…`, or from a qualified subject name.
 */

import { check, type Refuse, type RouteDetails, type Schema } from '@skarab/http/api';
import { contextFromPath, contextOf, DEFAULT_CONTEXT, inContext } from '../qualified-subject.ts';
import type { RegistryState } from '../registry-state.ts';
import { RestError } from '../rest-error.ts';
import { parseQuery, type Query } from './parameters.ts';
import type { SubjectAccess } from './subject-access.ts';

export const ALL_CONTEXTS = ':*:';

/** The query parameters and the body schema that an endpoint declares. */
export interface Declaration<Body> extends Pick<RouteDetails, 'query'> {
  readonly body?: Schema<Body>;
}

interface RawRequest {
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  /** The parsed JSON body, or undefined if there is none. */
  readonly body?: unknown;
}

const refuse: Refuse = ({ kind, path: [field], reason }) => {
  if (field !== undefined) return new RestError(400, `${field} ${reason}`);
  return kind === 'missing'
    ? new RestError(422, 'The request has no body')
    : new RestError(400, 'The request body must be a JSON object');
};

/**
 * One call to the REST API. Its parameters and body are validated lazily, on first use, which is after the caller has
 * been authorized.
 */
export class ApiCall<Body = unknown> {
  readonly #declaration: Declaration<Body>;
  readonly #request: RawRequest;
  readonly #state: RegistryState;
  #query: Query | undefined;
  #body: Body | undefined;
  /** Tells which operations the caller may perform on which subjects. */
  readonly access: SubjectAccess;

  constructor(declaration: Declaration<Body>, request: RawRequest, state: RegistryState, access: SubjectAccess) {
    this.access = access;
    this.#declaration = declaration;
    this.#request = request;
    this.#state = state;
  }

  /**
   * The validated query parameters.
   *
   * @throws RestError 404 for an invalid value.
   */
  get query(): Query {
    this.#query ??= parseQuery(this.#declaration.query ?? {}, this.#request.query);
    return this.#query;
  }

  /**
   * The validated body.
   *
   * @throws RestError 422 if there is no body.
   * @throws RestError 400 if the body does not match its schema.
   * @throws any error that the schema itself throws.
   */
  get body(): Body {
    this.#body ??= check(this.#declaration.body!, this.#request.body, refuse);
    return this.#body;
  }

  /** The context that the path names, or else the default context. */
  get context(): string {
    return this.#contextOfPath ?? DEFAULT_CONTEXT;
  }

  /** The subject in the path. If that subject is an alias, this is the alias's target. */
  get subject(): string {
    return this.#resolved(this.givenSubject);
  }

  /** Like `subject`, but read from the query parameter `subject`. */
  get subjectParameter(): string {
    return this.#resolved(inContext(this.context, this.query.subject ?? ''));
  }

  /** The subject in the path, without resolving an alias. Its name is empty if the path names no subject. */
  get givenSubject(): string {
    return inContext(this.context, this.pathPart('subject'));
  }

  /** The version as the path spells it, such as `3` or `latest`. */
  get version(): string {
    return this.pathPart('version');
  }

  /**
   * The schema ID in the path.
   *
   * @throws RestError 404 unless it is a 32-bit integer.
   */
  get id(): number {
    return parseInteger(this.pathPart('id'));
  }

  get guid(): string {
    return this.pathPart('guid').toLowerCase();
  }

  /**
   * Returns the prefix of the subjects to list. The prefix includes a context, or `:*:` for all contexts. `whole` is
   * the prefix to use if the query has no prefix and the path has no context.
   */
  subjectPrefix(whole: string): string {
    const prefix = this.query.subjectPrefix ?? (this.#contextOfPath === undefined ? whole : '');
    return prefix.startsWith(ALL_CONTEXTS) ? prefix : inContext(this.context, prefix);
  }

  /**
   * Returns a call by the same caller for another subject, such as a subject named in the body. `subject` must include
   * its context.
   */
  about<Other>(subject: string, declaration: Declaration<Other> = {}, body?: object): ApiCall<Other> {
    return new ApiCall(
      declaration,
      { params: { subject }, query: new URLSearchParams(), body },
      this.#state,
      this.access,
    );
  }

  /** Returns a path parameter, or '' if the path has none of this name. */
  pathPart(name: string): string {
    return this.#request.params[name] ?? '';
  }

  /** Returns the part of a list that the parameters `offset` and `limit` select. */
  page<Item>(items: readonly Item[]): readonly Item[] {
    const { offset = 0, limit = 0 } = this.query;
    const start = Math.max(0, offset);
    return items.slice(start, limit > 0 ? start + limit : undefined);
  }

  get #contextOfPath(): string | undefined {
    const { context } = this.#request.params;
    return context === undefined ? undefined : contextFromPath(context);
  }

  #resolved(subject: string): string {
    const alias = this.#state.ownConfig(subject)?.alias;
    return alias ? inContext(contextOf(subject), alias) : subject;
  }
}

function parseInteger(text: string): number {
  if (/^-?\d{1,10}$/.test(text) && Number(text) === (Number(text) | 0)) return Number(text);
  throw new RestError(404, 'HTTP 404 Not Found');
}
