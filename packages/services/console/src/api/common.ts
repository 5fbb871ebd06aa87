/**
 * The request and response types of the console's API. The files in this directory contain only types and import
 * nothing from outside it, because the browser code imports them too.
 *
 * Paths are relative to `api/`, and `C` stands for `clusters/NAME`. Times are in milliseconds since the epoch, and
 * sizes in bytes. A number is undefined if the user may not see it, or if Kafka has not reported it. Every method other
 * than GET counts as a change, and needs the header `x-skarab-confirmed: true` and a JSON body.
 */

/** The body of every error response. The status 401 means that the user must log in. */
export interface Failure {
  readonly message: string;
  /** What the user can do about the error. */
  readonly advice?: string | undefined;
}

/**
 * One page of a list. The request's query has `search` (a substring of the name), `sort` (a column of `list-orders.ts`,
 * with `-` before it for the descending order), `skip`, and `limit` (default 50, at most 200).
 */
export interface Page<Row> {
  /** How many rows match the search. */
  readonly total: number;
  readonly rows: readonly Row[];
  /** Says why the list may lack rows. */
  readonly warning?: string | undefined;
}

/**
 * The response of `GET session`, which needs no login. `POST session` logs in with `{ username, password }`, and
 * `DELETE session` logs out. An OIDC login starts at `login?return=HASH`.
 */
export interface Session {
  readonly login: 'none' | 'kafka' | 'oidc';
  readonly user: string | undefined;
  readonly isReadOnly: boolean;
  /** Set if the console allows changes, but not to this user, who is in none of `oidc.write.groups`. */
  readonly isViewer?: true | undefined;
  /** The clusters that the console offers. The list is empty until the user has logged in. */
  readonly clusters: readonly ClusterSummary[];
}

/** The response to `DELETE session`. */
export interface Logout {
  /**
   * The identity provider's logout URL, if it has one. The browser must visit it. Otherwise the provider's session
   * stays open, and the next login needs no password.
   */
  readonly location: string | undefined;
}

export interface ClusterSummary {
  readonly name: string;
  readonly isProduction: boolean;
  readonly isReadOnly: boolean;
  readonly hasRegistry: boolean;
  readonly hasConnect: boolean;
  readonly hasRebalancer: boolean;
}

export interface Config {
  readonly name: string;
  /** Null if the configuration is sensitive or not set. */
  readonly value: string | null;
  /** Kafka's name for the source of the value, such as DYNAMIC_TOPIC_CONFIG or DEFAULT_CONFIG. */
  readonly source: string;
  readonly isDefault: boolean;
  /** The value that a topic gets if its own is removed. Undefined if Kafka does not report it. */
  readonly inherited?: string | undefined;
}

/** The values of up to 15 minutes, oldest first. A value is null if it could not be measured. */
export type Series = readonly (readonly [timeMs: number, value: number | null])[];
