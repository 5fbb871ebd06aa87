/** The dependencies that all components of a node share. */
import type { Clock, LevelledLogger, Random } from '@skarab/base';
import type { DynamicBrokerConfig } from '@skarab/config';
import type { Dialer } from '@skarab/connections';
import type { ListenerOptions, ServerListener } from '@skarab/network';
import type { ObjectStore } from '@skarab/object-store';
import type { Storage } from '@skarab/storage';
import type { MetricsRegistry } from '@skarab/telemetry';
import type { LoginContexts } from '../security/login-contexts.ts';
import type { NodeTls } from '../security/node-tls.ts';
import type { NodeIdentity } from './node-identity.ts';
import type { NodeThreads } from './node-threads.ts';

export interface NodeEnvironment extends NodeIdentity {
  readonly config: DynamicBrokerConfig;
  readonly logins: LoginContexts;
  readonly storage: Storage;
  /** Replaces the configured store of tiered storage, for tests. */
  readonly objectStore?: ObjectStore | undefined;
  /** If true, the store of tiered storage runs in worker threads. */
  readonly tiersInThreads?: boolean | undefined;
  /** Opens plain TCP connections, which are used to probe whether other nodes are running. */
  readonly dialer: Dialer;
  /** Provides TLS for listeners and for request connections to other nodes. */
  readonly tls: NodeTls;
  /** The worker threads for TLS and compression; undefined on a machine with few cores. */
  readonly threads?: NodeThreads | undefined;
  /** Creates the listeners. Default: TCP listeners. */
  readonly listen?: (options: ListenerOptions) => ServerListener;
  readonly metrics: MetricsRegistry;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: LevelledLogger;
}
