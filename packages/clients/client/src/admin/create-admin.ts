import { resolveSettings } from '@skarab/config/settings';
import { parseBootstrapServers } from '../cluster/client-context.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { adminSettings, type AdminOptions as SettingOptions } from '../settings/admin-settings.ts';
import { type ConnectionOptions, connectionSettings } from '../settings/connection-settings.ts';
import { checkNames } from '../settings/option-names.ts';
import { Admin } from './admin.ts';

/** The options of `Kafka.admin()`. Connection settings given here override those of the `Kafka` object. */
export interface AdminOptions extends SettingOptions, ConnectionOptions {
  /**
   * Controllers to connect to instead of brokers, as HOST:PORT. Controllers support only some admin calls, but these
   * calls work even while no broker is running.
   */
  readonly bootstrapControllers?: string | readonly string[] | undefined;
}

/**
 * Creates an admin client like `Kafka.admin`, but lets a bundler leave out the other clients.
 *
 * @throws ConfigError
 */
export function createAdmin(cluster: Cluster, { bootstrapControllers, ...options }: AdminOptions = {}): Admin {
  checkNames([...Object.keys({ ...connectionSettings, ...adminSettings })], options);
  const { defaultApiTimeoutMs: timeoutMs } = resolveSettings(adminSettings, cluster.withDefaults(options));
  const controllers = bootstrapControllers === undefined ? undefined : parseBootstrapServers(bootstrapControllers);
  return new Admin(cluster.open(options, false, 'admin.client', controllers), {
    timeoutMs,
    usesControllers: controllers !== undefined,
  });
}
