/**
 * Kubernetes gives each container variables with the addresses of the services in its namespace. For a service named
 * `kafka` or `skarab`, they look like settings: `KAFKA_PORT=tcp://10.0.0.1:9092`, `KAFKA_SERVICE_HOST`,
 * `KAFKA_PORT_9092_TCP_ADDR`.
 */
import type { Environment } from './environment.ts';

const LINK_NAME = /_(?:SERVICE_HOST|SERVICE_PORT(?:_.+)?|PORT_\d+_(?:TCP|UDP|SCTP)(?:_PROTO|_PORT|_ADDR)?)$/;

export function isServiceLink(name: string, value: string): boolean {
  return LINK_NAME.test(name) || (name.endsWith('_PORT') && /^(?:tcp|udp|sctp):\/\//.test(value));
}

export function withoutServiceLinks(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name, value = '']) => !isServiceLink(name, value)));
}
