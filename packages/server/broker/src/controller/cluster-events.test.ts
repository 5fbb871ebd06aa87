import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, type LogFields, type Logger, silentLogger, systemClock } from '@skarab/base';
import { createControllerApi, EMPTY_IMAGE, MetadataDelta, type MetadataImage } from '@skarab/metadata';
import {
  type BrokerHeartbeatRequest,
  newBrokerHeartbeatRequest,
  newBrokerRegistrationChangeRecord,
  newPartitionChangeRecord,
  newPartitionRecord,
  newRegisterBrokerRecord,
  newTopicRecord,
  type PartitionChangeRecord,
} from '@skarab/protocol';
import { ClusterEvents } from './cluster-events.ts';

const TOPIC = 'TOPIC0000000000000000A';
const DIRECTORY = 'DIR11111111111111111AA';

/** Publishes changes of one cluster and collects the log lines. */
class Cluster {
  readonly lines: string[] = [];
  isActive = true;
  #image: MetadataImage = EMPTY_IMAGE;
  #onTime = () => {};
  readonly #events: ClusterEvents;

  constructor() {
    const log = (level: string) => (fields: LogFields, text: string) =>
      this.lines.push(`${level} ${text}${fields['partitions'] === undefined ? '' : `: ${fields['partitions']}`}`);
    const logger: Logger = { ...silentLogger, info: log('INFO'), warn: log('WARN') };
    const clock: Clock = {
      ...systemClock,
      after: (_delayMs, callback) => {
        this.#onTime = callback;
        return { cancel: () => {} };
      },
    };
    this.#events = new ClusterEvents({ isActive: () => this.isActive, clock, logger });
  }

  heartbeat(request: BrokerHeartbeatRequest): Promise<unknown> {
    const controller = this.#events.withHeartbeats(createControllerApi(() => async () => ({})));
    return controller.processBrokerHeartbeat({ requestVersion: 1 }, request);
  }

  publish(fill: (delta: MetadataDelta) => void): void {
    const delta = new MetadataDelta(this.#image);
    fill(delta);
    this.#image = delta.apply(EMPTY_IMAGE.provenance);
    this.#events.onMetadataUpdate(delta, this.#image, { kind: 'log', sizeInBytes: 0 });
  }

  /** Returns the lines since the last call, including collected changes. */
  take(): string[] {
    this.#onTime();
    this.#onTime = () => {};
    return this.lines.splice(0);
  }
}

const change = (fenced: number, inControlledShutdown = 0) =>
  newBrokerRegistrationChangeRecord({ brokerId: 2, brokerEpoch: 5n, fenced, inControlledShutdown });

function clusterOfTwo(): Cluster {
  const cluster = new Cluster();
  cluster.publish((delta) => {
    delta.clusterDelta().replayRegisterBroker(newRegisterBrokerRecord({ brokerId: 2, brokerEpoch: 5n, fenced: true }));
    const topics = delta.topicsDelta();
    topics.replayTopic(newTopicRecord({ name: 'a', topicId: TOPIC }));
    for (const partitionId of [0, 1])
      topics.replayPartition(
        newPartitionRecord({
          topicId: TOPIC,
          partitionId,
          replicas: [1, 2],
          isr: [1, 2],
          leader: 2,
          directories: [DIRECTORY, DIRECTORY],
        }),
      );
  });
  return cluster;
}

test('logs brokers that register, return, fail and shut down', () => {
  const cluster = clusterOfTwo();
  assert.deepEqual(cluster.take(), ['INFO broker 2 has registered']);
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(-1)));
  assert.deepEqual(cluster.take(), ['INFO broker 2 serves clients']);
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(1)));
  assert.match(cluster.take().join(), /^WARN broker 2 is fenced/);
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(-1)));
  cluster.take();
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(1, 1)));
  assert.deepEqual(cluster.take(), ['INFO broker 2 has shut down']);
});

test('logs that a broker without leaders has shut down', async () => {
  const cluster = clusterOfTwo();
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(-1)));
  cluster.take();
  await cluster.heartbeat(newBrokerHeartbeatRequest({ brokerId: 2, wantShutDown: true }));
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(1)));
  assert.deepEqual(cluster.take(), ['INFO broker 2 has shut down']);
});

test('logs changes of partitions together', () => {
  const cluster = clusterOfTwo();
  cluster.take();
  for (const partitionId of [0, 1])
    cluster.publish((delta) =>
      delta
        .topicsDelta()
        .replayPartitionChange(newPartitionChangeRecord({ topicId: TOPIC, partitionId, leader: 1, isr: [1] })),
    );

  assert.deepEqual(cluster.take(), [
    'INFO leaders changed: a-0: 2 to 1; a-1: 2 to 1',
    'INFO replicas fell out of sync: a-0: without 2; a-1: without 2',
  ]);

  cluster.publish((delta) =>
    delta.topicsDelta().replayPartitionChange(newPartitionChangeRecord({ topicId: TOPIC, partitionId: 0, leader: -1 })),
  );
  assert.match(cluster.take().join(), /^WARN partitions have no leader: .*: a-0$/);

  const unclean = newPartitionChangeRecord({
    topicId: TOPIC,
    partitionId: 0,
    leader: 2,
    isr: [2],
    leaderRecoveryState: 1,
  });
  cluster.publish((delta) => delta.topicsDelta().replayPartitionChange(unclean));
  assert.match(cluster.take()[0]!, /^WARN unclean leader elections: .* may be lost: a-0: none to 2$/);
});

test('tells leaders that come back after an unclean stop from others, and says it once', () => {
  const cluster = clusterOfTwo();
  cluster.take();
  const change = (fields: Partial<PartitionChangeRecord>): void =>
    cluster.publish((delta) =>
      delta
        .topicsDelta()
        .replayPartitionChange(newPartitionChangeRecord({ topicId: TOPIC, partitionId: 0, ...fields })),
    );
  change({ leader: -1, isr: [], lastKnownElr: [2] });
  change({ leader: 2, isr: [2], lastKnownElr: [], leaderRecoveryState: 1 });
  assert.match(cluster.take()[0]!, /^WARN the last leaders are back after an unclean stop: .*: a-0: none to 2$/);
  change({ leader: -1 });
  cluster.take();
  change({ leader: 2 });
  assert.deepEqual(cluster.take(), ['INFO leaders changed: a-0: none to 2']);
});

test('is silent unless this node is the active controller', () => {
  const cluster = clusterOfTwo();
  cluster.take();
  cluster.isActive = false;
  cluster.publish((delta) => delta.clusterDelta().replayBrokerRegistrationChange(change(-1)));
  assert.deepEqual(cluster.take(), []);
});
