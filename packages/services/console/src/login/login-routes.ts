/** The login and logout routes, which are reachable without a session. */
import { ANONYMOUS_CALLER, type HttpRequest, type HttpResponse, json, type Route, text } from '@skarab/http';
import { asIs, object } from '@skarab/http/api';
import * as v from 'valibot';
import type { Logout, Session } from '../api/common.ts';
import { ConsoleError } from '../host/console-error.ts';
import { type Api, typed } from '../routes/api.ts';
import { OidcLogin } from './oidc-login.ts';
import { NotAdmittedError } from './oidc-users.ts';
import { PasswordLogin } from './password-login.ts';
import { cookieOf, type Login, type User } from './sessions.ts';

const ATTEMPT_COOKIE = 'skarab-login';
const ATTEMPT_MS = 600_000;
/** Anybody can make an OIDC login fail, so these failures get at most one audit line in this time. */
const FAILURE_PAUSE_MS = 10_000;
const TEXT = v.pipe(v.string(), v.nonEmpty(), v.maxLength(1000));

const withCookie = (response: HttpResponse, cookie: string): HttpResponse => ({
  ...response,
  headers: { ...response.headers, 'set-cookie': cookie },
});
const redirect = (location: string): HttpResponse => ({
  status: 303,
  headers: { location, 'cache-control': 'no-store' },
  body: '',
});

/**
 * Awaits a login attempt, and records its result in the audit log. Throttled attempts are left out, so that a password
 * guesser cannot fill the disk.
 */
async function audited<Result extends Login>(
  { dependencies }: Api,
  request: HttpRequest,
  claimed: string,
  attempt: Promise<Result>,
): Promise<Result> {
  const entry = { user: claimed, address: request.network, action: 'Logs in', target: {} };
  const login = await attempt.catch(async (error: unknown) => {
    const user = error instanceof NotAdmittedError ? error.user : claimed;
    if (error instanceof ConsoleError && (error.status === 403 || (error.status === 401 && claimed !== '')))
      await dependencies.audit.note({ ...entry, user, details: error.message }, 'failed');
    throw error;
  });
  await dependencies.audit.note({ ...entry, user: login.user });
  return login;
}

/** @throws ConfigError if the settings of the login method are incomplete. */
export function loginRoutes(api: Api): Route[] {
  const { settings, sessions, clusters, context } = api.dependencies;
  const first = clusters.values().next().value!;
  const passwords = settings.login === 'KAFKA' ? new PasswordLogin(first.options, context.clock) : undefined;

  const sessionOf = (caller: User | undefined): Session => ({
    login: settings.login.toLowerCase() as Session['login'],
    user: caller === ANONYMOUS_CALLER ? undefined : caller?.principal.name,
    isReadOnly: settings.isReadOnly || caller?.isViewer === true,
    isViewer: (!settings.isReadOnly && caller?.isViewer) || undefined,
    clusters: caller === undefined ? [] : [...clusters.values()].map(({ summary }) => summary),
  });
  const returns = typed<Session>();

  return [
    api.open('GET /session', 'Describes the login and the clusters', { returns }, async (request) =>
      sessionOf(await api.callerOf(request)),
    ),
    api.open(
      'POST /session',
      'Logs in',
      { body: object({ username: TEXT, password: TEXT }), returns },
      async (request, { body }) => {
        if (passwords === undefined) throw new ConsoleError(400, 'This console takes no passwords.');
        const { username, password } = await body();
        const login = await audited(api, request, username, passwords.logIn(username, password, request.network));
        return asIs(withCookie(json(200, sessionOf(await login.caller())), sessions.open(login)));
      },
    ),
    api.open('DELETE /session', 'Logs out', {}, async (request) => {
      const { cookie, location, user } = await sessions.close(request);
      if (user !== undefined)
        await api.dependencies.audit.note({ user, address: request.network, action: 'Logs out', target: {} });
      return asIs(withCookie(json(200, { location } satisfies Logout), cookie));
    }),
    ...(settings.login === 'OIDC' ? oidcRoutes(api) : []),
  ];
}

function oidcRoutes(api: Api): Route[] {
  const { settings, sessions, context } = api.dependencies;
  const oidc = new OidcLogin(settings, context.clock);
  const begin: Route['handle'] = async ({ query }) => {
    const { location, attempt } = await oidc.begin(query.get('return') ?? '');
    return withCookie(redirect(location), sessions.cookie(ATTEMPT_COOKIE, attempt, ATTEMPT_MS));
  };

  const finish = async (request: HttpRequest): Promise<HttpResponse> => {
    const { location, ...login } = await audited(
      api,
      request,
      '',
      oidc
        .finish(request.query, cookieOf(request, ATTEMPT_COOKIE))
        .then(({ login, location }) => ({ ...login, location })),
    );
    return withCookie(redirect(location), sessions.open(login));
  };

  let quietUntilMs = Number.NEGATIVE_INFINITY;
  /** The browser shows this response itself, so it is not JSON. */
  const explain = async (request: HttpRequest, error: unknown): Promise<HttpResponse> => {
    if (!(error instanceof ConsoleError)) throw error;
    const { status, message, advice = '' } = error;
    // `audited` has recorded a user who is not admitted.
    if (status !== 403 && context.clock.monotonicMs() >= quietUntilMs) {
      quietUntilMs = context.clock.monotonicMs() + FAILURE_PAUSE_MS;
      const entry = { user: '', address: request.network, action: 'Logs in', target: {} };
      await api.dependencies.audit.note({ ...entry, details: message.slice(0, 300) }, 'failed');
    }
    const response = text(status, `${message}\n${advice}\n`);
    return { ...response, headers: { ...response.headers, 'x-content-type-options': 'nosniff' } };
  };
  const callback: Route['handle'] = (request) => finish(request).catch((error: unknown) => explain(request, error));

  return [
    { method: 'GET', path: '/login', isPage: true, handle: begin },
    { method: 'GET', path: '/login/callback', isPage: true, handle: callback },
  ];
}
