/** Logs users in at an OpenID Connect (OIDC) provider, with the authorization code flow and PKCE. */
import { Buffer } from 'node:buffer';
import { type Clock, ConfigError } from '@skarab/base';
import { isLoopback } from '@skarab/http';
import { USER_TYPE } from '@skarab/security';
import type { ClientAuth, Configuration, IDToken, TokenEndpointResponse } from 'openid-client';
import { ConsoleError } from '../host/console-error.ts';
import type { Settings } from '../routes/api.ts';
import { authorizeUser, needsUserInfo, type OidcUser } from './oidc-users.ts';
import type { Login, User } from './sessions.ts';

/** An access token is refreshed this long before it expires. */
const MARGIN_MS = 20_000;
const library = () => import('openid-client');

/**
 * Authenticates the console at the token endpoint, by default with HTTP Basic. The library's own implementation is not
 * used. It percent-encodes even `-` and `.`, and some providers do not decode them.
 */
const clientAuthentication =
  (secret: string | undefined): ClientAuth =>
  ({ token_endpoint_auth_methods_supported: methods }, { client_id: id }, body, headers) => {
    if (secret !== undefined && methods?.includes('client_secret_basic') !== false)
      return headers.set('authorization', `Basic ${btoa([id, secret].map(encodeURIComponent).join(':'))}`);
    body.set('client_id', id);
    if (secret !== undefined) body.set('client_secret', secret);
  };

export class OidcLogin {
  readonly #settings: Settings;
  readonly #clock: Clock;
  readonly #home: string;
  #configuration: Promise<Configuration> | undefined;

  /**
   * @throws ConfigError if a required setting is missing.
   * @throws ConfigError if the issuer URL is not https.
   */
  constructor(settings: Settings, clock: Clock) {
    const { oidcIssuer, oidcClientId, publicUrl } = settings;
    if (oidcIssuer === undefined || oidcClientId === undefined || publicUrl === undefined)
      throw new ConfigError('login.method', 'OIDC', 'needs oidc.issuer.url, oidc.client.id and public.url');
    if (!/^https:/i.test(oidcIssuer) && !isLoopback(new URL(oidcIssuer).hostname))
      throw new ConfigError('oidc.issuer.url', oidcIssuer, 'must be an https URL');
    this.#settings = settings;
    this.#clock = clock;
    this.#home = publicUrl.replace(/\/*$/, '/');
  }

  /**
   * Starts a login. Resolves with the provider URL to redirect to, and a cookie value that ties the login attempt to
   * this browser. `view` is the URL fragment to return to.
   */
  async begin(view: string): Promise<{ location: string; attempt: string }> {
    const oidc = await library();
    const verifier = oidc.randomPKCECodeVerifier();
    const state = oidc.randomState();
    const { href } = oidc.buildAuthorizationUrl(await this.#discovered(), {
      redirect_uri: `${this.#home}login/callback`,
      scope: this.#settings.oidcScope,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
      state,
      // Without `prompt=consent`, a provider may ignore the scope `offline_access`. Source: OpenID Connect Core, 11.
      ...(/\boffline_access\b/.test(this.#settings.oidcScope) && { prompt: 'consent' }),
    });
    return {
      location: href,
      attempt: [verifier, state, Buffer.from(view.slice(0, 2000)).toString('base64url')].join('.'),
    };
  }

  /**
   * Completes a login from the provider's callback. `attempt` is the cookie value from `begin`.
   *
   * @throws ConsoleError 401, 403, 502.
   */
  async finish(query: URLSearchParams, attempt = ''): Promise<{ login: Login; location: string }> {
    const [pkceCodeVerifier = '', expectedState = '', view] = attempt.split('.');
    const again = `Open ${this.#home} to try again.`;
    if (view === undefined)
      throw new ConsoleError(401, 'This login has expired, or has begun in another browser.', again);

    const [oidc, configuration] = await Promise.all([library(), this.#discovered()]);
    const tokens = await oidc
      .authorizationCodeGrant(configuration, new URL(`${this.#home}login/callback?${query}`), {
        pkceCodeVerifier,
        expectedState,
        idTokenExpected: true,
      })
      .catch((error: Error & { error?: string }) => {
        // The cause names the claim or the parameter that is wrong.
        const { message } = error.cause instanceof Error ? error.cause : error;
        throw new ConsoleError(401, `The login has failed: ${error.error ?? message}`, again);
      });

    const claims = tokens.claims()!;
    const user = await this.#resolveUser(claims, tokens.access_token);
    const location = Object.assign(new URL(this.#home), { hash: Buffer.from(view, 'base64url').toString() }).href;
    return { login: this.#createLogin(user, claims, tokens), location };
  }

  /**
   * Returns the user, fetching the userinfo endpoint if the ID token lacks a needed claim.
   *
   * @throws ConsoleError 401, 403.
   */
  async #resolveUser(claims: IDToken, accessToken: string): Promise<OidcUser> {
    if (!needsUserInfo(claims, this.#settings)) return authorizeUser(claims, this.#settings);
    const [oidc, configuration] = await Promise.all([library(), this.#discovered()]);
    const info = await oidc.fetchUserInfo(configuration, accessToken, claims.sub).catch(() => undefined);
    // Take `email` and `email_verified` from the same source (ID token or userinfo). Otherwise an unverified address
    // could be combined with the flag of a verified address.
    const email = info?.email !== undefined && {
      email: info.email,
      email_verified: info.email_verified ?? (info.email === claims['email'] ? claims['email_verified'] : undefined),
    };
    return authorizeUser({ ...info, ...claims, ...email }, this.#settings);
  }

  /**
   * Creates the session's login, which refreshes its tokens. The login ends when the provider refuses a refresh, so a
   * user whom the provider has blocked is soon logged out.
   */
  #createLogin(admitted: OidcUser, claims: IDToken, first: TokenEndpointResponse): Login {
    const { name: user } = admitted;
    let { isViewer } = admitted;
    const stateOf = (tokens: TokenEndpointResponse, earlier?: TokenEndpointResponse) => {
      const lifetimeMs = 1000 * (tokens.expires_in ?? claims.exp - claims.iat);
      const renewAtMs = this.#clock.nowMs() + Math.max(lifetimeMs / 2, lifetimeMs - MARGIN_MS);
      return { tokens: { ...earlier, ...tokens }, renewAtMs };
    };
    type State = ReturnType<typeof stateOf> | undefined;

    const renewed = async (state: State): Promise<State> => {
      if (state === undefined || this.#clock.nowMs() < state.renewAtMs) return state;
      const { refresh_token: token } = state.tokens;
      if (token === undefined) return undefined;
      const tokens = await (await library()).refreshTokenGrant(await this.#discovered(), token);
      // Check the allowlists again, because the user may have left the allowed groups. If the refresh returns no ID
      // token, the userinfo endpoint is asked.
      const { sub, iss, aud, iat, exp } = claims;
      const { oidcGroups, oidcWriteGroups, oidcDomains } = this.#settings;
      if (oidcGroups.length + oidcWriteGroups.length + oidcDomains.length > 0) {
        const now = await this.#resolveUser(tokens.claims() ?? { sub, iss, aud, iat, exp }, tokens.access_token);
        if (now.name !== user) return undefined;
        isViewer = now.isViewer;
      }
      return stateOf(tokens, state.tokens);
    };

    let current = Promise.resolve<State>(stateOf(first));
    // Refreshes run one after another, because a provider may accept each refresh token only once.
    const fresh = (): Promise<State> => {
      current = current.then(renewed).catch(() => undefined);
      return current;
    };

    const latest = async (): Promise<string> =>
      (await fresh())?.tokens.access_token ?? Promise.reject(new ConsoleError(401, 'The login has ended.'));
    // Use one `Caller` object for the whole session, so that a refreshed token resets neither the user's Kafka
    // connections nor the chart history.
    const caller: User = {
      principal: { type: USER_TYPE, name: user },
      credentials: { kind: 'token', token: first.access_token, latest },
      get isViewer() {
        return isViewer;
      },
    };

    return {
      user,
      caller: async () => (await fresh()) && caller,
      end: async () => {
        const last = current;
        current = Promise.resolve(undefined);
        const [oidc, configuration] = await Promise.all([library(), this.#discovered()]);
        if (configuration.serverMetadata().end_session_endpoint === undefined) return undefined;
        const { id_token: hint } = (await last)?.tokens ?? first;
        return oidc.buildEndSessionUrl(configuration, { id_token_hint: hint! }).href;
      },
    };
  }

  #discovered(): Promise<Configuration> {
    const { oidcIssuer, oidcClientId, oidcClientSecret } = this.#settings;
    const issuer = new URL(oidcIssuer!);
    this.#configuration ??= library()
      .then(({ discovery, allowInsecureRequests }) =>
        discovery(issuer, oidcClientId!, undefined, clientAuthentication(oidcClientSecret), {
          timeout: 10,
          execute: issuer.protocol === 'http:' ? [allowInsecureRequests] : [],
        }),
      )
      .catch(({ message }: Error) => {
        this.#configuration = undefined;
        throw new ConsoleError(502, `The issuer ${oidcIssuer} cannot be used: ${message}`, 'Check oidc.issuer.url.');
      });
    return this.#configuration;
  }
}
