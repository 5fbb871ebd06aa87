/** Parses PostgreSQL connection URLs, in JDBC or libpq form. */
import type { ConnectionOptions } from '../../connection/connection.ts';
import { SSL_MODES } from '../../connection/tls.ts';

export interface Database extends Pick<ConnectionOptions, 'database' | 'tls'> {
  /** The servers to try, in order. */
  readonly servers: readonly Pick<ConnectionOptions, 'host' | 'port'>[];
  readonly user: string | null;
  readonly password: string | null;
  /** The `search_path`, if the URL sets one. */
  readonly currentSchema: string | null;
}

/** Parses a URL. Returns undefined unless it is a PostgreSQL URL with a valid `sslmode`. */
export function parseJdbcUrl(text: string): Database | undefined {
  const [, start, hosts, rest] =
    /^(?:jdbc:)?(postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/s.exec(text.trim()) ?? [];
  const urls = hosts?.split(',').map((host) => URL.parse(`${start}${host}${rest}`)) ?? [
    URL.parse(text.replace(/^jdbc:/, '')),
  ];
  const url = urls[0]!;
  if (!urls.every((one) => one !== null) || !/^postgres(ql)?:$/.test(url.protocol) || url.hostname.includes(','))
    return undefined;

  const parameter = (name: string): string | null => url.searchParams.get(name);
  const implied = ['', 'true'].includes(parameter('ssl') ?? 'false') ? 'verify-full' : 'prefer';
  const mode = SSL_MODES.find((known) => known === (parameter('sslmode') ?? implied));
  const [database, user, password] = [url.pathname.slice(1), url.username, url.password].map(decoded);
  if (mode === undefined || database === undefined || user === undefined || password === undefined) return undefined;

  return {
    servers: urls.map(({ hostname, port }) => ({
      host: hostname.replace(/^\[|\]$/g, '') || 'localhost',
      port: Number(port || 5432),
    })),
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
