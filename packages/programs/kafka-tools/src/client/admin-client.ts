/**
 * The connection of a command to a cluster. If a request fails without a response, it is repeated until
 * `default.api.timeout.ms` has passed, as in Kafka's AdminClient. A command therefore waits for a cluster that is still
 * starting.
 */

import { ConfigError, TransportError } from '@skarab/base';
import { AdminCluster } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import { readClientProperties } from '@skarab/command-line/client-properties';
import { type Address, ClusterClient } from '@skarab/connections';
import { clientSecurity } from '@skarab/connections/client-security';

export interface AdminConnection {
  /** Addresses of brokers, as in `--bootstrap-server`. */
  readonly brokers: string | undefined;
  /** Addresses of controllers, as in `--bootstrap-controller`. */
  readonly controllers: string | undefined;
  readonly configFile: string | undefined;
  readonly stderr: Output;
  /** Replaces `default.api.timeout.ms`. */
  readonly timeoutMs?: number | undefined;
}

/**
 * @throws ConfigError if an address or a property is invalid.
 * @throws StateError if the properties file cannot be read.
 */
export function connectAdminClient(connection: AdminConnection): AdminClient {
  const { brokers, controllers, configFile, stderr, timeoutMs } = connection;
  const properties = readClientProperties(configFile);
  if (timeoutMs !== undefined) properties.set('default.api.timeout.ms', String(timeoutMs));
  return new AdminClient(
    parseBootstrapServers(brokers ?? controllers ?? ''),
    properties,
    stderr,
    brokers === undefined,
  );
}

/** @throws ConfigError unless all addresses have the form HOST:PORT. */
export function parseBootstrapServers(text: string): Address[] {
  return text.split(',').map((address) => {
    const [, host, port] = /^(?:\w+:\/\/)?\[?([^\]]+?)\]?:(\d+)$/.exec(address.trim()) ?? [];
    if (host !== undefined) return { host, port: Number(port) };
    throw new ConfigError('bootstrap.servers', address, '', `Invalid url in bootstrap.servers: ${address}`);
  });
}

/** Sends the requests of a tool. If a request has to wait, it tells the user why. */
export class AdminClient extends AdminCluster {
  constructor(
    bootstrap: readonly Address[],
    properties: ReadonlyMap<string, string>,
    stderr: Output,
    usesControllers = false,
  ) {
    const { dialer, sasl } = clientSecurity(properties);
    const timeoutMs = Number(properties.get('default.api.timeout.ms') ?? 60_000);
    let hasWarned = false;

    super({
      timeoutMs,
      usesControllers,
      cluster: new ClusterClient({
        bootstrap,
        clientId: properties.get('client.id') ?? 'skarab-admin',
        dialer,
        requestTimeoutMs: Number(properties.get('request.timeout.ms') ?? 30_000),
        ...(sasl !== undefined && { sasl }),
      }),
      onRetry: (error) => {
        if (hasWarned || !(error instanceof TransportError) || !error.retriable) return;
        hasWarned = true;
        stderr.write(`${error.message}; retrying for up to ${Math.round(timeoutMs / 1000)} s\n`);
      },
    });
  }
}
