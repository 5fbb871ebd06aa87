/** Parses PostgreSQL connection URLs, in JDBC or libpq form. */
import type { ConnectionOptions } from '../../connection/connection.ts';
import { SSL_MODES } from '../../connection/tls.ts';

export interface Database extends Pick<ConnectionOptions, 'host' | 'port' | 'database' | 'tls'> {
  readonly user: string | null;
  readonly password: string | null;
  /** The `search_path`, if the URL sets one. */
  readonly currentSchema: string | null;
}

/** Parses a URL. Returns undefined unless it is a PostgreSQL URL with a single host and a valid `sslmode`. */
export function parseJdbcUrl(text: string): Database | undefined {
  const url = URL.parse(text.replace(/^jdbc:/, ''));
  if (url === null || !/^postgres(ql)?:$/.test(url.protocol) || url.hostname.includes(',')) return undefined;

  const parameter = (name: string): string | null => url.searchParams.get(name);
  const implied = ['', 'true'].includes(parameter('ssl') ?? 'false') ? 'verify-full' : 'prefer';
  const mode = SSL_MODES.find((known) => known === (parameter('sslmode') ?? implied));
  const [database, user, password] = [url.pathname.slice(1), url.username, url.password].map(decoded);
  if (mode === undefined || database === undefined || user === undefined || password === undefined) return undefined;

  return {
    host: url.hostname.replace(/^\[|\]$/g, '') || 'localhost',
    port: Number(url.port || 5432),
    database,
    user: parameter('user') ?? (user || null),
    password: parameter('password') ?? (password || null),
    currentSchema: parameter('currentSchema'),
    tls: {
      mode,
      rootCertificate: parameter('sslrootcert'),
      certificate: parameter('sslcert'),
      key: parameter('sslkey'),
      keyPassword: parameter('sslpassword'),
    },
  };
}

function decoded(part: string): string | undefined {
  try {
    return decodeURIComponent(part);
  } catch {
    return undefined;
  }
}
