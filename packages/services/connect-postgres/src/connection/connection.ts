/** A PostgreSQL connection that returns all values as strings in fixed formats, and puts a timeout on every call. */
import { type Clock, messageOf, withDeadline } from '@skarab/base';
import type { RetriableError } from '@skarab/connector';
import type { Client, ClientConfig } from 'pg';
import { DatabaseError, translateError } from './database-error.ts';
import { type TlsOptions, tlsAttempts } from './tls.ts';

export interface ConnectionOptions {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string | null;
  readonly tls: TlsOptions;
  /** The `application_name`, which appears in `pg_stat_activity`. */
  readonly applicationName: string;
  /** The query timeout, or 0 for none. A timeout closes the connection. */
  readonly queryTimeoutMs: number;
  /** Whether to enable TCP keepalive. Default: true. */
  readonly keepAlive?: boolean;
  /** Whether to open a logical replication connection. Such a connection does not support query parameters. */
  readonly isReplication?: boolean;
}

/** The values of a row in PostgreSQL's text format. */
export type TextRow = (string | null)[];

const CONNECT_TIMEOUT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 2000;
/** Disables the type parsers of `pg`, which would lose microseconds and decimal digits. */
const KEEP_TEXT = { getTypeParser: () => (text: string) => text } as NonNullable<ClientConfig['types']>;
/** SQL that sets the session's text formats, so that they do not depend on server or user settings. */
const FORMATS = `set client_encoding = 'UTF8'; set datestyle = 'ISO, MDY'; set intervalstyle = 'postgres'; set timezone = 'UTC';
  set extra_float_digits = 3; set bytea_output = 'hex'; set standard_conforming_strings = on;
  set array_nulls = on; set xmloption = content`;

/**
 * A database connection. Its methods reject with `RetriableError` if the database is unavailable or busy, and otherwise
 * with `DatabaseError`.
 */
export class Connection implements AsyncDisposable {
  /** The underlying `pg` client, for COPY. Pass its errors to `translate`. */
  readonly client: Client;
  /** Resolves with the error if the connection is lost. It does not resolve after `close` or `destroy`. */
  readonly lost: Promise<Error>;
  readonly #options: ConnectionOptions;
  readonly #clock: Clock;
  readonly #ended: Promise<void>;
  #isClosing = false;
  #lastQuery: Promise<unknown> = Promise.resolve();

  private constructor(client: Client, options: ConnectionOptions, clock: Clock) {
    this.client = client;
    this.#options = options;
    this.#clock = clock;
    this.#ended = new Promise((resolve) => client.connection.once('end', resolve));
    this.lost = new Promise((resolve) =>
      client.on('error', (error) => {
        if (!this.#isClosing) resolve(this.translate(error));
      }),
    );
  }

  /**
   * Connects and authenticates. Aborting `signal` at any later time destroys the connection, which rejects all pending
   * calls.
   */
  static async open(options: ConnectionOptions, clock: Clock, signal: AbortSignal): Promise<Connection> {
    const { Client } = (await import('pg')).default;
    let rejection: unknown;
    for (const ssl of tlsAttempts(options.tls)) {
      signal.throwIfAborted();
      const connection = new Connection(new Client(buildClientConfig(options, ssl)), options, clock);
      try {
        await connection.#authenticate(signal);
        return connection;
      } catch (error) {
        connection.destroy();
        if (!(error instanceof DatabaseError)) throw error;
        if (rejection === undefined || /does not support SSL|no pg_hba.conf entry/.test(String(rejection)))
          rejection = error;
      }
    }
    throw rejection;
  }

  /**
   * Runs one or more statements after all earlier queries, and returns the rows of the last statement. With `values`,
   * only one statement is allowed.
   */
  query(sql: string, values: readonly unknown[] = [], timeoutMs = this.#options.queryTimeoutMs): Promise<TextRow[]> {
    const result = this.#lastQuery.then(async () => {
      const results = this.client.query({ text: sql, values: [...values], rowMode: 'array' });
      return [await this.withTimeout(results, timeoutMs)].flat().at(-1)!.rows as TextRow[];
    });
    this.#lastQuery = result.catch(() => {});
    return result;
  }

  /** Runs a query, and returns each row as an object, converted by PostgreSQL's `to_json`. */
  async objects<Row>(sql: string, values: readonly unknown[] = []): Promise<Row[]> {
    const rows = await this.query(`select to_json(result) from (${sql}) result`, values);
    return rows.map(([json]) => JSON.parse(json!));
  }

  /** Resets the session's text formats. Call it after user statements that may have changed them. */
  async resetFormats(): Promise<void> {
    await this.query(FORMATS, [], CONNECT_TIMEOUT_MS);
  }

  /** Returns the names of the columns of a query, without reading its rows. */
  async fetchColumnNames(sql: string): Promise<string[]> {
    const result = this.client.query(`select * from (${sql}\n) result limit 0`);
    return (await this.withTimeout(result)).fields.map(({ name }) => name);
  }

  /** Awaits a database operation with a timeout, and translates its errors. */
  withTimeout<Result>(work: Promise<Result>, timeoutMs = this.#options.queryTimeoutMs): Promise<Result> {
    const translated = work.catch((error) => Promise.reject(this.translate(error)));
    if (timeoutMs === 0) return translated;
    return withDeadline(this.#clock, timeoutMs, translated, () => {
      this.client.connection.stream.destroy();
      throw this.translate(new Error(`no response within the timeout of ${timeoutMs} ms`));
    });
  }

  /** Converts a `pg` error to `RetriableError` or `DatabaseError`. */
  translate(error: unknown): RetriableError | DatabaseError {
    return translateError(error, `${this.#options.host}:${this.#options.port}`);
  }

  /** Closes the connection gracefully, so that the server reads everything already sent. Never rejects. */
  async close(): Promise<void> {
    if (!this.#isClosing) {
      this.#isClosing = true;
      this.client.connection.stream.resume();
      this.client.connection.end();
    }
    await withDeadline(this.#clock, CLOSE_TIMEOUT_MS, this.#ended, () => this.destroy());
  }

  /** Closes the connection immediately. Pending queries reject. */
  destroy(): void {
    this.#isClosing = true;
    this.client.connection.stream.destroy();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #authenticate(signal: AbortSignal): Promise<void> {
    const destroy = (): void => this.destroy();
    signal.addEventListener('abort', destroy);
    void this.#ended.then(() => signal.removeEventListener('abort', destroy));
    await this.withTimeout(this.client.connect(), CONNECT_TIMEOUT_MS);
    this.#catchParserErrors();
    await this.resetFormats();
  }

  /**
   * `pg` parses rows in the socket's event handler, and throws there for a value that is too long for a string. The
   * error would be uncaught, and the query would never end. This closes the connection with the error instead.
   */
  #catchParserErrors(): void {
    const { stream } = this.client.connection;
    const parsers = stream.listeners('data') as ((chunk: Buffer) => void)[];
    stream.removeAllListeners('data').on('data', (chunk: Buffer) => {
      try {
        for (const parse of parsers) parse(chunk);
      } catch (error) {
        stream.destroy(new DatabaseError(`A value is too large to be read: ${messageOf(error)}`, undefined));
      }
    });
  }
}

function buildClientConfig(options: ConnectionOptions, ssl: NonNullable<ClientConfig['ssl']>): ClientConfig {
  return {
    host: options.host,
    port: options.port,
    database: options.database,
    user: options.user,
    // Pass the password as a function. Otherwise `pg` falls back to the worker's PGPASSWORD, and would send it to any
    // host that a connector configuration names.
    password: () => options.password ?? '',
    ssl: ssl && { ...(ssl as object) },
    enableChannelBinding: true,
    application_name: options.applicationName,
    keepAlive: options.keepAlive ?? true,
    keepAliveInitialDelayMillis: 60_000,
    types: KEEP_TEXT,
    ...(options.isReplication && { replication: 'database' }),
  };
}
