/**
 * What every part of a node works with.
 */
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
  /** Opens connections without TLS, which show whether other nodes are running. */
  readonly dialer: Dialer;
  /** Secures listeners, and connections that carry requests. */
  readonly tls: NodeTls;
  /** undefined on a small machine. */
  readonly threads?: NodeThreads | undefined;
  /** Creates the listeners; those of TCP unless given. */
  readonly listen?: (options: ListenerOptions) => ServerListener;
  readonly metrics: MetricsRegistry;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: LevelledLogger;
}
