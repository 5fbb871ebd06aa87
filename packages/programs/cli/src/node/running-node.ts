/**
 * The interface through which this package starts nodes. The implementation loads the server's packages on demand, so
 * that `--help` and the tools start fast.
 */
import type { Logger } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import type { NewMessage } from '@skarab/testing/new-message';

/** A started broker, controller, or both. */
export interface RunningNode {
  /**
   * The `HOST:PORT` that clients connect to. If the configured port is 0, this has the port that was actually bound.
   */
  readonly bootstrapServers: string;
  readonly clusterId: string;
  /**
   * Creates a topic unless it exists; -1 partitions stands for the default of the broker.
   *
   * @throws ApiError
   */
  createTopic(name: string, partitions: number, configs: Readonly<Record<string, string>>): Promise<void>;
  /**
   * Appends a message to a topic.
   *
   * @throws ApiError
   * @throws RangeError if the partition is unknown.
   */
  produce(topic: string, message: NewMessage): Promise<void>;
  /** Performs a controlled shutdown. */
  stop(): Promise<void>;
  /** Reads the certificates of all listeners again. */
  reloadCertificates(): void;
  /** Settles once the node has stopped on its own; rejects if it failed. */
  readonly ended: Promise<void>;
}

/** Options that are not Kafka configurations. */
export interface StartNodeOptions {
  /** Aborts the start; `startNode` then stops whatever has started, and rejects. */
  readonly signal?: AbortSignal;
  /** See `KafkaNodeOptions`. */
  readonly topicsOnDemand?: boolean;
  /** Address of `/metrics`, `/healthz` and `/readyz`; not served if undefined. */
  readonly observability?: { readonly host: string; readonly port: number };
  /** See `KafkaNodeOptions`. */
  readonly clientMetricsUrl?: URL;
}

/**
 * Starts a node.
 *
 * @throws Error if the start fails; nothing is left running.
 */
export type StartNode = (config: BrokerConfig, logger: Logger, options?: StartNodeOptions) => Promise<RunningNode>;
