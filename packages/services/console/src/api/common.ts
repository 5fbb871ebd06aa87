/**
 * What the page and the server exchange. The files of this directory have only types, and import nothing else, because the browser's code imports them too.
 *
 * Paths are relative to `api/`, and `C` stands for `clusters/NAME`. Times are in milliseconds since the epoch, and sizes in bytes. A figure is undefined if
 * the user may not see it, or if Kafka has not reported it. Every request but GET changes something: it needs the header `x-skarab-confirmed: true`, and a
 * body of JSON.
 */

/** The body of every error. The status 401 asks for a login. */
export interface Failure {
  readonly message: string;
  /** What the user can do about it. */
  readonly advice?: string | undefined;
}

/** A part of a list. The query has `search` (a part of the name), `skip` and `limit` (default 50, at most 200). */
export interface Page<Row> {
  /** How many rows match the search. */
  readonly total: number;
  readonly rows: readonly Row[];
}

/** `GET session` needs no login. `POST session` logs in with `{ username, password }`, and `DELETE session` logs out. For OIDC, go to `login?return=HASH`. */
export interface Session {
  readonly login: 'none' | 'kafka' | 'oidc';
  readonly user: string | undefined;
  readonly isReadOnly: boolean;
  /** Empty until the user has logged in. */
  readonly clusters: readonly ClusterSummary[];
}

/** The response to `DELETE session`. */
export interface Logout {
  /** Where the browser must go to log out at the issuer too. Otherwise, the next login would need no password. */
  readonly location: string | undefined;
}

export interface ClusterSummary {
  readonly name: string;
  readonly isReadOnly: boolean;
  readonly hasRegistry: boolean;
  readonly hasConnect: boolean;
  readonly hasRebalancer: boolean;
}

export interface Config {
  readonly name: string;
  /** Null for a secret. */
  readonly value: string | null;
  /** Kafka's name, such as DYNAMIC_TOPIC_CONFIG or DEFAULT_CONFIG. */
  readonly source: string;
  readonly isDefault: boolean;
}
