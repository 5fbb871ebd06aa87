import type { Clock, Logger, Random } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { PluginHosts } from '../plugins/plugin-hosts.ts';
import type { WorkerStores } from '../store/worker-stores.ts';
import type { WorkerSettings } from '../worker-settings.ts';
import type { Membership } from './membership.ts';

/** The dependencies that the herder's components share. */
export interface WorkerDependencies {
  readonly kafka: Kafka;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly settings: WorkerSettings;
  /** The `worker_id` in statuses, as HOST:PORT. */
  readonly workerId: string;
  readonly stores: WorkerStores;
  readonly hosts: PluginHosts;
  readonly membership: Membership;
}
