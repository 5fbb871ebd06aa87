/** Declares the options of a broker, and the components that exist after each startup stage. */

import type { Clock } from '@skarab/base';
import type { ControllerApi, MetadataImage, MetadataPublisher } from '@skarab/metadata';
import type { FramePool } from '@skarab/network';
import type { SpanQueue, TraceSettings } from '@skarab/telemetry/export';
import type { ClientMetrics } from '../client-metrics/client-metrics.ts';
import type { BrokerRequests } from '../controller/broker-requests.ts';
import type { ProducerIds } from '../controller/producer-ids.ts';
import type { RequestInterceptor } from '../dispatch/dispatcher.ts';
import type { BrokerLifecycle } from '../lifecycle/broker-lifecycle.ts';
import type { AutoTopicCreation } from '../metadata/auto-topic-creation.ts';
import type { BrokerMetadataPublisher } from '../metadata/broker-metadata-publisher.ts';
import type { MetadataRollback } from '../repair/metadata-rollback.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import type { LoginContexts } from '../security/login-contexts.ts';
import type { BrokerTiering } from '../tiering/broker-tiering.ts';
import type { BrokerCoordinators } from './broker-coordinators.ts';
import type { BrokerLogs } from './broker-logs.ts';
import type { BrokerReplication } from './broker-replication.ts';
import type { ControllerWait } from './current-metadata.ts';
import type { InterNodeChannels } from './inter-node-channels.ts';
import type { NodeEnvironment } from './node-environment.ts';

export interface BrokerOptions extends Omit<NodeEnvironment, 'directoryIds' | 'dialer' | 'logins'> {
  readonly controller: ControllerApi;
  readonly waitForController: ControllerWait;
  /** Resolves with the high watermark of the metadata log, according to the active controller. */
  readonly committedOffset: () => Promise<number>;
  /** Resolves with an image that contains all records below an offset. */
  readonly committedImage: (offset: number) => Promise<MetadataImage>;
  /** Subscribes to committed metadata. The first update contains the whole image. */
  readonly subscribe: (publisher: MetadataPublisher) => void;
  readonly unsubscribe: (publisher: MetadataPublisher) => void;
  /** The JAAS login contexts. Default: only the contexts that `config` defines. */
  readonly logins?: LoginContexts;
  /** Returns the level of kraft.version, which is stored in the raft log instead of the metadata image. */
  readonly kraftVersion: () => number;
  /** Resolves with false if so few voters are running that no controller can be active. */
  readonly isQuorumPossible: () => Promise<boolean>;
  /** See `KafkaNodeOptions`. */
  readonly clientMetricsUrl?: URL;
  /** See `KafkaNodeOptions`. */
  readonly traces?: TraceSettings | undefined;
  /**
   * The clock for records, groups, transactions and delayed requests. Tests can advance it separately. Default:
   * `clock`.
   */
  readonly dataClock?: Clock;
  /** Called when all log directories or the metadata log directory have failed. */
  readonly onFatal: (error: unknown) => void;
  /** Absent unless the quorum has lost metadata that this node had. */
  readonly rollback?: MetadataRollback | undefined;
  readonly intercept?: RequestInterceptor;
  /**
   * For tests: if true, a request for missing topics waits until the topics have been created.
   * If false, the request gets an error and the client retries, as in JVM Kafka. Default: false.
   */
  readonly topicsOnDemand?: boolean;
}

/** Stage 2: the replicas, and the broker's registration and heartbeats. */
export interface ReplicaDependencies extends BrokerLogs {
  readonly framePool: FramePool;
  readonly requests: BrokerRequests;
  readonly interNodeChannels: InterNodeChannels;
  readonly lifecycle: BrokerLifecycle;
  readonly replication: BrokerReplication;
  /** undefined unless tiered storage is enabled. */
  readonly tiering: BrokerTiering | undefined;
}

/** Stage 3: the coordinators, and the publisher that applies metadata to the replicas and coordinators. */
export interface CoordinatorDependencies extends ReplicaDependencies {
  readonly purgatory: Purgatory;
  readonly producerIds: ProducerIds;
  readonly autoTopicCreation: AutoTopicCreation;
  readonly coordinators: BrokerCoordinators;
  /** undefined if client metrics are not exported. */
  readonly clientMetrics: ClientMetrics | undefined;
  /** undefined if there is no collector for traces. */
  readonly spans: SpanQueue | undefined;
  readonly publisher: BrokerMetadataPublisher;
}
