import { existsSync } from 'node:fs';
import { IMAGE_VOLUME, writeProblem } from './volume.ts';

const LOG_DIRECTORY = '/tmp/kraft-combined-logs';

/** Lets the internal topics work on a single broker. */
export const SINGLE_REPLICA_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['offsets.topic.replication.factor', '1'],
  ['share.coordinator.state.topic.replication.factor', '1'],
  ['share.coordinator.state.topic.min.isr', '1'],
  ['transaction.state.log.replication.factor', '1'],
  ['transaction.state.log.min.isr', '1'],
]);

/**
 * The configuration that a container uses if the user provides none: one node that is both broker and controller,
 * reachable at localhost:9092.
 *
 * Source: docker/server.properties of Apache Kafka.
 */
const IMAGE_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['process.roles', 'broker,controller'],
  ['node.id', '1'],
  ['controller.quorum.voters', '1@localhost:9093'],
  ['listeners', 'PLAINTEXT://:9092,CONTROLLER://:9093'],
  ['inter.broker.listener.name', 'PLAINTEXT'],
  ['advertised.listeners', 'PLAINTEXT://localhost:9092'],
  ['controller.listener.names', 'CONTROLLER'],
  ['log.dirs', LOG_DIRECTORY],
  ...SINGLE_REPLICA_DEFAULTS,
]);

/**
 * Returns the default configuration. If the root file system is read-only and the default log directory is not a
 * volume, the records go to the image's volume instead.
 */
export function imageDefaults(): ReadonlyMap<string, string> {
  const isUsable = existsSync(LOG_DIRECTORY) || writeProblem(LOG_DIRECTORY) === undefined;
  return isUsable ? IMAGE_DEFAULTS : new Map([...IMAGE_DEFAULTS, ['log.dirs', IMAGE_VOLUME]]);
}

/** The cluster ID with which the image formats a new node, unless CLUSTER_ID is set. */
export const IMAGE_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
