/**
 * The sessions of logged-in users. The browser only gets a random session ID. Passwords and tokens stay in this
 * process's memory, so a restart ends all sessions.
 */
import { Buffer } from 'node:buffer';
import type { Caller, HttpRequest } from '@skarab/http';
import type { ServiceContext } from '@skarab/service';
import type { AuditLog } from '../host/audit-log.ts';

const COOKIE = 'skarab-session';
const MAX_SESSIONS = 10_000;
/**
 * The maximum number of sessions per user. The limit is per user, so that one user cannot evict the sessions of others.
 */
const MAX_SESSIONS_PER_USER = 20;

export interface User extends Caller {
  /** Whether the console is read-only for this user. */
  readonly isViewer?: boolean;
}

export interface Login {
  readonly user: string;
  /**
   * Resolves with the user's identity and credentials, or with undefined if the login has ended, as when its token
   * cannot be refreshed.
   */
  caller(): Promise<User | undefined>;
  /** Ends the login. Resolves with the identity provider's logout URL, if it has one. */
  end?(): Promise<string | undefined>;
}

export function cookieOf({ headers }: HttpRequest, name: string): string | undefined {
  return new RegExp(`(?:^|;) *${name}=([\\w.-]+)`).exec(headers.cookie ?? '')?.[1];
}

interface Settings {
  readonly login: string;
  readonly sessionMs: number;
  readonly publicUrl: string | undefined;
}

export class Sessions {
  readonly #settings: Settings;
  readonly #context: ServiceContext;
  readonly #audit: AuditLog;
  /** The sessions by ID, oldest first. */
  readonly #sessions = new Map<string, { readonly login: Login; readonly endMs: number }>();

  constructor(settings: Settings, context: ServiceContext, audit: AuditLog) {
    this.#audit = audit;
    this.#settings = settings;
    this.#context = context;
  }

  /** Creates a session, and returns the value for the `set-cookie` header. */
  open(login: Login): string {
    const { clock, random } = this.#context;
    const own = [...this.#sessions].filter(([, session]) => session.login.user === login.user);
    if (own.length >= MAX_SESSIONS_PER_USER) this.#sessions.delete(own[0]![0]);
    for (const [id, { endMs }] of this.#sessions) {
      if (endMs > clock.nowMs() && this.#sessions.size < MAX_SESSIONS) break;
      this.#sessions.delete(id);
    }
    const id = Buffer.from(random.bytes(32)).toString('base64url');
    this.#sessions.set(id, { login, endMs: clock.nowMs() + this.#settings.sessionMs });
    return this.cookie(COOKIE, id, this.#settings.sessionMs);
  }

  async callerOf(request: HttpRequest): Promise<User | undefined> {
    const id = cookieOf(request, COOKIE) ?? '';
    const session = this.#sessions.get(id);
    if (session === undefined) return undefined;
    const hasExpired = session.endMs <= this.#context.clock.nowMs();
    const caller = hasExpired ? undefined : await session.login.caller();
    if (caller === undefined && this.#sessions.delete(id)) {
      const details = hasExpired ? 'The session has expired.' : 'The login is no longer accepted.';
      await this.#audit.note({
        user: session.login.user,
        address: request.network,
        action: 'Is logged out',
        target: {},
        details,
      });
    }
    return caller;
  }

  /**
   * Ends the request's session. The result has the `set-cookie` value that clears the cookie, and the provider's logout
   * URL. If there was a session, it also has the user's name.
   */
  async close(
    request: HttpRequest,
  ): Promise<{ cookie: string; location: string | undefined; user: string | undefined }> {
    const id = cookieOf(request, COOKIE) ?? '';
    const session = this.#sessions.get(id);
    this.#sessions.delete(id);
    return { cookie: this.cookie(COOKIE, '', 0), location: await session?.login.end?.(), user: session?.login.user };
  }

  /**
   * Formats a `set-cookie` value. `SameSite=Lax` lets shared links and the provider's redirect arrive with the cookie.
   * CSRF protection comes from a required header instead.
   */
  cookie(name: string, value: string, lifetimeMs: number): string {
    const { login, publicUrl = '' } = this.#settings;
    const isSecure = this.#context.address().scheme === 'https' || /^https:/i.test(publicUrl);
    // Limit the cookie's path, so that other applications behind the same proxy don't get the cookie. Without `Path`,
    // the browser limits the cookie to the `api` directory, whatever prefix the proxy adds.
    const path = login === 'OIDC' ? `; Path=${new URL(publicUrl).pathname}` : '';
    return `${name}=${value}${path}; Max-Age=${Math.ceil(lifetimeMs / 1000)}; HttpOnly; SameSite=Lax${isSecure ? '; Secure' : ''}`;
  }
}
