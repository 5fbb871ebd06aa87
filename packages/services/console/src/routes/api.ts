/**
 * Declares the API routes. Every route must be declared through this file, which first checks the login, the read-only
 * mode and the confirmation header. So no route can forget these checks.
 */
import { stackOf } from '@skarab/base';
import type { SettingsOf } from '@skarab/config/settings';
import { HttpError, type HttpRequest, type HttpResponse } from '@skarab/http';
import { checkParameters, type DeclaredRoute, type DeclareRoute, routesIn, type Schema } from '@skarab/http/api';
import type { ServiceContext } from '@skarab/service';
import * as v from 'valibot';
import type { FilterThreads } from '../filter/filter-threads.ts';
import type { AuditLog } from '../host/audit-log.ts';
import type { Cluster } from '../host/cluster.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError, toConsoleError } from '../host/console-error.ts';
import type { Sessions, User } from '../login/sessions.ts';
import type { consoleSettings } from '../server/console-settings.ts';
import { Jobs } from './jobs.ts';

export type Settings = SettingsOf<typeof consoleSettings>;

export interface ConsoleDependencies {
  readonly settings: Settings;
  readonly context: ServiceContext;
  readonly clusters: ReadonlyMap<string, Cluster>;
  readonly filterThreads: FilterThreads;
  readonly sessions: Sessions;
  readonly audit: AuditLog;
}

/** The context of an authenticated request to one cluster. */
export interface RequestContext {
  readonly request: HttpRequest;
  /** The name of the user. */
  readonly user: string;
  readonly cluster: Cluster;
  readonly view: ClusterView;
  /** Returns a path parameter. */
  param(name: string): string;
  /**
   * Makes a change, with audit log entries before and after it. `details` must contain no secrets.
   *
   * @throws ConsoleError 409 if the query has a `topicId` that is not the ID of the path's topic.
   */
  change<Result>(details: unknown, make: () => Promise<Result>): Promise<Result>;
  /** Adds an audit log entry for an action that changes nothing. `details` must contain no secrets. */
  note(details?: unknown): Promise<void>;
  /** Like `note`, for such an action that has failed. It throws `error` again. */
  noteFailure(error: unknown, details?: unknown): Promise<never>;
  /** Runs an action that changes nothing, and adds an audit log entry with its outcome. */
  read<Result>(details: unknown, run: () => Promise<Result>): Promise<Result>;
}

/** Declares a route's response type. The page and the server share these types, so nothing is validated at runtime. */
export const typed = <Result>(): Schema<Result> => v.custom<Result>(() => true);

export const FLAG = v.optional(
  v.pipe(
    v.picklist(['true', 'false']),
    v.transform((text) => text === 'true'),
  ),
  'false',
);

const HEADERS = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };

export class Api {
  readonly dependencies: ConsoleDependencies;
  readonly jobs: Jobs = new Jobs(this);
  /** Declares a route below `api/` that needs no login. */
  readonly open: DeclareRoute<HttpRequest>;
  /** Declares a route below `api/clusters/NAME`. */
  readonly route: DeclareRoute<RequestContext>;

  constructor(dependencies: ConsoleDependencies) {
    const { clock } = dependencies.context;
    this.dependencies = dependencies;
    this.open = routesIn({
      prefix: '/api',
      clock,
      serve: (request, respond) => this.#serve(request, () => respond(request)),
    });
    this.route = routesIn({
      prefix: '/api/clusters/:cluster',
      clock,
      serve: (request, respond, route) =>
        this.#serve(request, async () => respond(await this.#createContext(request, route))),
    });
  }

  /** Resolves with the request's user, or with undefined if the request has no valid session. */
  async callerOf(request: HttpRequest): Promise<User | undefined> {
    return this.dependencies.settings.login === 'NONE' ? request.caller : this.dependencies.sessions.callerOf(request);
  }

  /**
   * Converts an error for a streaming response that has already started. An unexpected error is logged, and replaced by
   * a generic one.
   */
  explain(error: unknown): HttpError {
    const known = toConsoleError(error);
    if (known instanceof HttpError) return known;
    this.dependencies.context.logger.error({ error: stackOf(error) }, 'A request has failed');
    return new ConsoleError(500, 'The console has failed.', 'Its log has the reason.');
  }

  async #serve(request: HttpRequest, respond: () => Promise<HttpResponse>): Promise<HttpResponse> {
    const { headers, method } = request;
    // This is the CSRF protection: a page from another origin cannot send this header.
    if (isChange(method) && headers['x-skarab-confirmed'] !== 'true')
      throw new ConsoleError(428, 'A change must be confirmed.', 'Send the header x-skarab-confirmed: true.');
    const response = await respond().catch((error: unknown) => Promise.reject(toConsoleError(error)));
    return { ...response, headers: { ...HEADERS, ...response.headers } };
  }

  /** Code path: console-search, step 1 — checks the login, and finds the user's own Kafka clients for the cluster. */
  async #createContext(request: HttpRequest, route: DeclaredRoute): Promise<RequestContext> {
    const { settings, clusters, audit } = this.dependencies;
    const caller = await this.callerOf(request);
    if (caller === undefined) throw new ConsoleError(401, 'Log in first.');
    request.attributeTo(caller);
    if (isChange(request.method) && settings.isReadOnly)
      throw new ConsoleError(403, 'This console is read-only.', 'Start it with read.only=false to make changes.');

    const params = paramsOf(request);
    const { cluster: name, ...target } = params;
    const cluster = clusters.get(name!);
    if (cluster === undefined) throw new ConsoleError(404, `The console knows no cluster ${name}.`);
    if (isChange(request.method) && cluster.isReadOnly)
      throw new ConsoleError(
        403,
        `The cluster ${name} is read-only.`,
        `See clusters.${name}.read.only of the console.`,
      );

    const who = { user: caller.principal.name, address: request.network, cluster: cluster.name };
    if (isChange(request.method) && caller.isViewer) {
      await audit.note({ ...who, action: route.summary!, target, details: 'not in oidc.write.groups' }, 'failed');
      throw new ConsoleError(
        403,
        'This console is read-only for you.',
        'Ask its administrators for one of the groups in oidc.write.groups.',
      );
    }

    // Every change of a topic takes the ID of the topic that the user has seen.
    const topic = isChange(request.method) ? target['topic'] : undefined;
    checkParameters({ ...route.query, encoded: true, ...(topic !== undefined && { topicId: true }) }, request.query);
    const topicId = request.query.get('topicId');
    const view = await cluster.viewOf(caller);

    const eventOf = (details: unknown) => ({ ...who, action: route.summary!, target, details });
    const noteFailure = async (error: unknown, details?: unknown): Promise<never> => {
      await audit.noteFailure(eventOf(details), error);
      throw error;
    };

    return {
      request,
      user: who.user,
      cluster,
      view,
      param: (name) => params[name]!,
      note: (details) => audit.note(eventOf(details)),
      noteFailure,
      async read(details, run) {
        const result = await run().catch((error: unknown) => noteFailure(error, details));
        await audit.note(eventOf(details));
        return result;
      },
      change: (details, make) =>
        audit
          .around(eventOf(details), async () => {
            if (topic !== undefined && topicId !== null) await view.requireSameTopic(topic, topicId);
            return make();
          })
          .finally(() => view.clearCache()),
    };
  }
}

const isChange = (method: string): boolean => method !== 'GET' && method !== 'HEAD';

/**
 * With `encoded=twice`, the names in the path are percent-encoded twice. A proxy may decode a path once and then
 * resolve it, which would turn the group `old/../billing` into `billing`.
 *
 * @throws ConsoleError 400.
 */
function paramsOf({ params, query }: HttpRequest): HttpRequest['params'] {
  if (query.get('encoded') !== 'twice') return params;
  try {
    return Object.fromEntries(Object.entries(params).map(([name, value]) => [name, decodeURIComponent(value)]));
  } catch {
    throw new ConsoleError(400, 'A name in the path is not encoded twice.');
  }
}
