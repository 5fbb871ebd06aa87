import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import {
  type AlterPartitionRequest,
  type AlterPartitionResponse,
  ErrorCode,
  newAlterPartitionResponse,
  newAlterPartitionResponsePartitionData,
} from '@skarab/protocol';
import { AlterPartitionManager } from './alter-partition-manager.ts';
import type { IsrProposal, IsrProposalResult } from './isr-state.ts';

const TOPIC = 'AAAAAAAAAAAAAAAAAAAAAQ';

class Scene {
  readonly clock = new ManualClock(0);
  readonly requests: AlterPartitionRequest[] = [];
  readonly results: [number, IsrProposalResult][] = [];
  #respond: ((response: AlterPartitionResponse | Error) => void) | undefined;
  readonly manager = new AlterPartitionManager({
    nodeId: 1,
    brokerEpoch: () => 10,
    send: (request) => {
      this.requests.push(request);
      return new Promise((resolve, reject) => {
        this.#respond = (response) => (response instanceof Error ? reject(response) : resolve(response));
      });
    },
    clock: this.clock,
    logger: silentLogger,
  });

  submit(partition: number): void {
    const isr = [{ brokerId: 1, brokerEpoch: 10 }];
    const proposal: IsrProposal = { topicId: TOPIC, partition, leaderEpoch: 3, partitionEpoch: 4, isr };
    this.manager.submit(proposal, (result) => this.results.push([partition, result]));
  }

  async respond(response: AlterPartitionResponse | Error): Promise<void> {
    this.#respond!(response);
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** The partitions of each request. */
  get requested(): number[][] {
    return this.requests.map(({ topics }) =>
      topics.flatMap(({ partitions }) => partitions.map((p) => p.partitionIndex)),
    );
  }
}

function responseFor(...partitions: (number | [number, ErrorCode])[]): AlterPartitionResponse {
  return newAlterPartitionResponse({
    topics: [
      {
        topicId: TOPIC,
        partitions: partitions.map((p) => {
          const [partitionIndex, errorCode] = typeof p === 'number' ? [p, ErrorCode.NONE] : p;
          return newAlterPartitionResponsePartitionData({
            partitionIndex,
            errorCode,
            leaderEpoch: 3,
            partitionEpoch: 5,
            isr: [1],
          });
        }),
      },
    ],
  });
}

test('batches proposals made in one turn and keeps one request in flight', async () => {
  const scene = new Scene();
  scene.submit(0);
  scene.submit(1);
  scene.clock.runSoon();
  scene.submit(2);
  scene.clock.runSoon();
  assert.deepEqual(scene.requested, [[0, 1]]);
  await scene.respond(responseFor(0, [1, ErrorCode.INVALID_UPDATE_VERSION]));
  assert.deepEqual(scene.results, [
    [0, { errorCode: 0, leaderEpoch: 3, partitionEpoch: 5, isr: [1] }],
    [1, { errorCode: ErrorCode.INVALID_UPDATE_VERSION }],
  ]);
  assert.deepEqual(scene.requested, [[0, 1], [2]]);
});

test('returns OPERATION_NOT_ATTEMPTED for a second proposal of a partition', () => {
  const scene = new Scene();
  scene.submit(0);
  scene.submit(0);
  scene.clock.runSoon();
  assert.deepEqual(scene.results, [[0, { errorCode: ErrorCode.OPERATION_NOT_ATTEMPTED }]]);
  assert.deepEqual(scene.requested, [[0]]);
});

test('retries failed requests and partitions missing in the response', async () => {
  const scene = new Scene();
  scene.submit(0);
  scene.clock.runSoon();
  await scene.respond(new Error('no controller'));
  scene.clock.advance(49);
  assert.equal(scene.requests.length, 1);
  scene.clock.advance(1);
  assert.equal(scene.requests.length, 2);
  await scene.respond(newAlterPartitionResponse({ errorCode: ErrorCode.STALE_BROKER_EPOCH }));
  scene.clock.advance(50);
  await scene.respond(responseFor(7));
  assert.deepEqual(scene.requested, [[0], [0], [0], [0]]);
  await scene.respond(responseFor(0));
  assert.equal(scene.results.length, 1);
});

test('sends no requests and delivers no results once stopped', async () => {
  const scene = new Scene();
  scene.submit(0);
  scene.clock.runSoon();
  scene.manager.stop();
  await scene.respond(responseFor(0));
  scene.clock.advance(1000);
  assert.deepEqual([scene.results.length, scene.requests.length], [0, 1]);
});
