/** The users who are logged in. A browser has only a random ID; passwords and tokens stay in this process, and end with it. */
import { Buffer } from 'node:buffer';
import type { Caller, HttpRequest } from '@skarab/http';
import type { ServiceContext } from '@skarab/service';

const COOKIE = 'skarab-session';
const MAX_SESSIONS = 10_000;
/** So that one user cannot push out the sessions of others. */
const MAX_SESSIONS_PER_USER = 20;

export interface Login {
  readonly user: string;
  /** Resolves with undefined if the login has ended, such as with a token that cannot be renewed. */
  caller(): Promise<Caller | undefined>;
  /** Resolves with the address at which the user logs out at the issuer, if there is one. */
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
  /** By their IDs, oldest first. */
  readonly #sessions = new Map<string, { readonly login: Login; readonly endMs: number }>();

  constructor(settings: Settings, context: ServiceContext) {
    this.#settings = settings;
    this.#context = context;
  }

  /** Returns the header `set-cookie`. */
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

  async callerOf(request: HttpRequest): Promise<Caller | undefined> {
    const id = cookieOf(request, COOKIE) ?? '';
    const session = this.#sessions.get(id);
    const caller = session && session.endMs > this.#context.clock.nowMs() ? await session.login.caller() : undefined;
    if (caller === undefined) this.#sessions.delete(id);
    return caller;
  }

  /** Resolves with the header `set-cookie`, the address of `Login.end`, and the user unless there was no session. */
  async close(
    request: HttpRequest,
  ): Promise<{ cookie: string; location: string | undefined; user: string | undefined }> {
    const id = cookieOf(request, COOKIE) ?? '';
    const session = this.#sessions.get(id);
    this.#sessions.delete(id);
    return { cookie: this.cookie(COOKIE, '', 0), location: await session?.login.end?.(), user: session?.login.user };
  }

  /** `Lax` lets a shared link and the redirect of an issuer arrive with the cookie. Changes are protected by a header instead. */
  cookie(name: string, value: string, lifetimeMs: number): string {
    const { login, publicUrl = '' } = this.#settings;
    const isSecure = this.#context.address().scheme === 'https' || /^https:/i.test(publicUrl);
    // Other applications behind the same proxy must not get the cookie. Without a path, it belongs to `api`, whatever prefix the browser sees.
    const path = login === 'OIDC' ? `; Path=${new URL(publicUrl).pathname}` : '';
    return `${name}=${value}${path}; Max-Age=${Math.ceil(lifetimeMs / 1000)}; HttpOnly; SameSite=Lax${isSecure ? '; Secure' : ''}`;
  }
}
