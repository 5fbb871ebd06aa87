/**
 * Decides which files and environment variables of the workers a KafkaConnector can read.
 *
 * The author of a connector may be less trusted than that of the KafkaConnect. So by default, connectors get only what
 * the pod template adds, without what the workers' own configuration uses.
 *
 * For example, the template mounts /mnt/database and /mnt/keystore, and the workers authenticate with
 * /mnt/keystore/worker.p12. Connectors can then read only /mnt/database.
 */
import type { StringMap } from '../objects.ts';
import type { ContainerTemplate } from '../templates.ts';

/**
 * A config provider for the workers' own configuration. It has no allowlist, so connectors can read nothing from it.
 */
const WORKER_PROVIDER = 'strimziworkerenv';
const VARIABLE = /\$\{strimzienv:([^}]*)\}/g;
const ENV_ALLOWLIST = 'config.providers.strimzienv.param.allowlist.pattern';

const isBelow = (text: string, path: string): boolean =>
  `${text}/`.replace(/["',:;\s]/g, '/').includes(`${path.replace(/\/$/, '')}/`);
const escaped = (name: string): string => name.replace(/\W/g, '\\$&');

/** Returns the worker configuration with the allowlists for connectors. Those that it already has stay as they are. */
export function withConnectorAccess(
  worker: StringMap,
  { env = [], volumeMounts = [] }: ContainerTemplate = {},
): StringMap {
  // `plan` may pass a resource without its required fields.
  const entries = Object.entries(worker).filter(([, value]) => value !== undefined);
  const values = entries.flatMap(([name, value]) =>
    /^(connector\.allowed\.|file\.connectors\.|config\.providers\.)/.test(name) ? [] : [value],
  );
  const paths = volumeMounts
    .map(({ mountPath }) => mountPath)
    .filter((path) => !values.some((value) => isBelow(value, path)));
  const used = values.flatMap((value) => [...value.matchAll(/\$\{[^:}]+:([^}]*)\}/g)].map(([, name]) => name));
  const names = env.map(({ name }) => name).filter((name) => !used.includes(name));

  const own = entries.map(([name, value]) => [name, value.replace(VARIABLE, `$\{${WORKER_PROVIDER}:$1}`)]);
  return {
    ...(paths.length > 0 && { 'connector.allowed.paths': paths.join() }),
    ...(names.length > 0 && { [ENV_ALLOWLIST]: names.map(escaped).join('|') }),
    ...Object.fromEntries(own),
    'config.providers': `${worker['config.providers']},${WORKER_PROVIDER}`,
    [`config.providers.${WORKER_PROVIDER}.class`]: worker['config.providers.strimzienv.class']!,
  };
}
