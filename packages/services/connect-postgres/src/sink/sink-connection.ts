/** Connects the sink to the server that accepts writes. */
import { type ConnectorContext, type PluginSettings, RetriableError } from '@skarab/connector';
import { Connection, type ConnectionOptions } from '../connection/connection.ts';
import { DatabaseError } from '../connection/database-error.ts';
import { parseJdbcUrl } from './core/jdbc-url.ts';
import type { CommonSinkSettings } from './sink-settings.ts';

type Context = Pick<ConnectorContext<PluginSettings>, 'settings' | 'name' | 'clock' | 'signal'>;

/** A statement waits only briefly for a lock, so that the other tables can continue meanwhile. */
const LOCK_TIMEOUT_MS = 2000;
/** The server ends the transaction of a task that has frozen after this time. */
const IDLE_TRANSACTION_TIMEOUT_MS = 60_000;

/**
 * Tries the servers of `connection.url` in order.
 *
 * @throws RetriableError if none is available for writes.
 * @throws DatabaseError
 */
export async function connectSink(context: Context): Promise<Connection> {
  const settings = context.settings as CommonSinkSettings &
    Partial<Record<'connection.username' | 'connection.user', string | null>>;
  const { currentSchema, servers, ...database } = parseJdbcUrl(settings['connection.url'])!;
  const user = settings['connection.username'] ?? settings['connection.user'] ?? database.user ?? 'postgres';
  const options = {
    ...database,
    database: database.database || user,
    user,
    password: settings['connection.password'] ?? database.password,
    applicationName: `Skarab Connect: ${context.name}`,
    queryTimeoutMs: settings['query.timeout.ms'],
  };

  const reasons: string[] = [];
  for (const server of servers)
    try {
      return await open({ ...options, ...server }, currentSchema, context);
    } catch (error) {
      if (!(error instanceof RetriableError)) throw error;
      reasons.push(error.message);
    }
  throw new RetriableError(reasons.join('; '));
}

async function open(
  options: ConnectionOptions,
  schema: string | null,
  { clock, signal }: Context,
): Promise<Connection> {
  const connection = await Connection.open(options, clock, signal);
  const lockTimeoutMs = Math.min(LOCK_TIMEOUT_MS, Math.ceil(options.queryTimeoutMs / 2) || LOCK_TIMEOUT_MS);
  try {
    const [row] = await connection.query(
      `set lock_timeout = ${lockTimeoutMs}; set idle_in_transaction_session_timeout = ${IDLE_TRANSACTION_TIMEOUT_MS};
      set default_transaction_isolation = 'read committed'; show transaction_read_only`,
    );
    if (row![0] === 'on') throw new RetriableError(`PostgreSQL at ${options.host}:${options.port} is read-only`);
    if (schema !== null) await connection.query("select set_config('search_path', $1, false)", [schema]);
    // This lets the server end a statement whose task has gone. PostgreSQL 13, and PostgreSQL on Windows, cannot.
    await connection.query('set client_connection_check_interval = 1000').catch((error) => {
      if (!(error instanceof DatabaseError)) throw error;
    });
    return connection;
  } catch (error) {
    connection.destroy();
    throw error;
  }
}
