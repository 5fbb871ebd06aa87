/** Opens the source connector's database connections. */
import type { ConnectorContext } from '@skarab/connector';
import { Connection, type ConnectionOptions } from '../connection/connection.ts';
import type { SourceSettings, sourceSettings } from '../core/settings.ts';

export type SourceContext = ConnectorContext<typeof sourceSettings>;
type Purpose = 'replication' | 'catalog' | 'snapshot' | 'guard';

/**
 * Disables the server's statement and idle timeouts. Creating a slot waits for other transactions, and a snapshot waits
 * for Kafka, both for an unbounded time.
 */
const NO_LIMITS = `select set_config(name, '0', false) from pg_catalog.pg_settings
  where name in ('statement_timeout', 'idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')`;

function buildConnectionOptions(settings: SourceSettings, purpose: Purpose): ConnectionOptions {
  return {
    host: settings['database.hostname'],
    port: settings['database.port'],
    database: settings['database.dbname'],
    user: settings['database.user'],
    password: settings['database.password'],
    tls: {
      mode: settings['database.sslmode'],
      rootCertificate: settings['database.sslrootcert'],
      certificate: settings['database.sslcert'],
      key: settings['database.sslkey'],
      keyPassword: settings['database.sslpassword'],
    },
    applicationName: `Skarab ${purpose} ${settings['slot.name']}`,
    queryTimeoutMs: settings['database.query.timeout.ms'],
    keepAlive: settings['database.tcpKeepAlive'],
    isReplication: purpose === 'replication',
  };
}

/**
 * Opens a session, which ends when `signal` is aborted.
 *
 * @throws the errors of `Connection`.
 */
export async function openSession(
  { settings, clock }: Pick<SourceContext, 'settings' | 'clock'>,
  purpose: Purpose,
  signal: AbortSignal,
): Promise<Connection> {
  const connection = await Connection.open(buildConnectionOptions(settings, purpose), clock, signal);
  const initial = purpose === 'replication' ? null : settings['database.initial.statements']?.match(/(?:;;|[^;])+/g);
  try {
    await connection.query(NO_LIMITS);
    for (const statement of initial ?? []) await connection.query(statement.replaceAll(';;', ';'));
    if (initial) await connection.resetFormats();
    // The stream ignores row-level security. This makes a query fail if a policy would hide rows from it.
    if (purpose === 'snapshot') await connection.query('set row_security = off');
    return connection;
  } catch (error) {
    connection.destroy();
    throw error;
  }
}

/** Opens a connection, runs `work` with it, and closes it. */
export async function inSession<Result>(
  context: SourceContext,
  purpose: Purpose,
  signal: AbortSignal,
  work: (connection: Connection) => Promise<Result>,
): Promise<Result> {
  const connection = await openSession(context, purpose, signal);
  return work(connection).finally(() => connection.close());
}
