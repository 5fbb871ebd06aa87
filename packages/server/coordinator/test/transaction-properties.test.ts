/**
 * Random producers, failed and slow writes, failed markers, coordinator changes: the state can be restored from the log
 * alone, every request gets one response, every transaction has one outcome, and every acknowledged outcome is carried
 * out.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { seeds } from '../../../../tests/harness/seeds.ts';
import type { ProducerIdAndEpoch, TransactionRequest, TransactionRequestKind } from '../src/index.ts';
import type { ProducerResult } from '../src/transaction/transaction-requests.ts';
import { TransactionHost } from './transaction-host.ts';

const ids = ['a', 'b', 'c'];
const writeErrors = [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.REQUEST_TIMED_OUT];

/** The ID and epoch that a producer believes it has. */
interface Client extends ProducerIdAndEpoch {
  readonly transactionalId: string;
}

class World {
  readonly host: TransactionHost;
  readonly tokens: number[] = [];
  readonly #random: Random;
  readonly #version: number;
  readonly #clients: Client[] = [];
  /** The outcomes of successful EndTxn requests, by producer ID and the epoch of the marker. */
  readonly acknowledged = new Map<string, boolean>();

  constructor(seed: number, version: number) {
    this.#random = seededRandom(seed);
    this.#version = version;
    const config = { idExpirationMs: 40_000, removeExpiredIntervalMs: 20_000, writeTimeoutMs: 2_000 };
    this.host = new TransactionHost({ config, partitionCount: 2, transactionVersion: version });
    this.host.elect();
  }

  step(): void {
    const random = this.#random;
    const { host } = this;

    switch (random.int(24)) {
      case 0:
        host.failNext.push(writeErrors[random.int(writeErrors.length)]!);
        break;
      case 1:
        host.isHoldingCommits = true;
        break;
      case 2:
        host.commit();
        break;
      case 3:
        host.isHoldingMarkers = true;
        break;
      case 4:
        host.releaseMarkers();
        break;
      case 5:
        host.advance(random.int(12_000));
        break;
      case 6:
        if (random.int(4) === 0) host.resign();
        host.elect();
        break;
      case 7: {
        const chance = random.int(3);
        host.markerError = () => (random.int(3) < chance ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE);
        break;
      }
      default:
        this.#act();
    }
  }

  #act(): void {
    const random = this.#random;
    const transactionalId = ids[random.int(ids.length)]!;
    const newest = this.#clients.findLast((client) => client.transactionalId === transactionalId);
    const client = random.int(4) > 0 ? newest : this.#clients[random.int(this.#clients.length + 1)];

    if (client === undefined || random.int(8) === 0) {
      const call = {
        transactionalId,
        timeoutMs: 1 + random.int(15_000),
        enableTwoPhaseCommit: false,
        keepPreparedTransaction: false,
      };
      const expected = client?.transactionalId === transactionalId && random.int(2) === 0 ? client : null;
      this.#send('initProducerId', { ...call, expected }, ({ errorCode, producerId, producerEpoch }) => {
        if (errorCode === ErrorCode.NONE) this.#clients.push({ transactionalId, producerId, producerEpoch });
      });
    } else if (random.int(2) === 0) {
      const partitions = [{ topic: 't', partition: random.int(4) }];
      this.#send('addPartitions', { ...client, partitions, transactionVersion: this.#version }, () => {});
    } else {
      const isCommit = random.int(2) === 0;
      this.#send('endTransaction', { ...client, isCommit, transactionVersion: this.#version }, (result) => {
        if (result.errorCode !== ErrorCode.NONE || this.#version < 2) return;
        this.acknowledged.set(`${client.producerId}/${client.producerEpoch + 1}`, isCommit);
        const { producerId, producerEpoch } = result;
        this.#clients.push({ transactionalId: client.transactionalId, producerId, producerEpoch });
      });
    }

    if (this.#clients.length > 8) this.#clients.shift();
  }

  readonly #watched = new Map<number, (response: never) => void>();

  #send<K extends TransactionRequestKind>(
    kind: K,
    request: TransactionRequest<K>,
    then: (response: K extends 'addPartitions' ? number : ProducerResult) => void,
  ): void {
    const token = this.host.send(kind, request);
    this.tokens.push(token);
    this.#watched.set(token, then as (response: never) => void);
    this.observe();
  }

  /** Passes available responses to the producers. */
  observe(): void {
    for (const [token, then] of this.#watched) {
      if (!this.host.responses.has(token)) continue;
      this.#watched.delete(token);
      then(this.host.responses.get(token) as never);
    }
  }

  /** Stops all failures and completes everything that is pending. */
  calm(): void {
    const { host } = this;
    host.failNext.length = 0;
    host.markerError = () => ErrorCode.NONE;
    host.commit();
    host.elect();
    host.releaseMarkers();
    host.advance(0);
    host.advance(11_000);
    this.observe();
  }
}

/**
 * Describes all IDs. Without epoch bump, a fencing epoch that could not be written is only in memory, as in Kafka, and
 * is left out.
 */
function describe(host: TransactionHost, version: number) {
  return ids.map((id) => {
    const state = host.ask('describeTransaction', id);
    return version < 2 && state.transactionState === 'Ongoing' ? { ...state, producerEpoch: -1 } : state;
  });
}

for (const version of [2, 1]) {
  test(`a reloaded coordinator has the same state at transaction version ${version}`, () => {
    const runs = seeds(60);
    let committed = 0;

    for (const seed of runs) {
      const world = new World(seed, version);
      const { host } = world;
      for (let step = 0; step < 250; step++) {
        world.step();
        world.observe();
        if (step % 50 !== 49) continue;
        world.calm();
        assert.deepEqual(describe(host.reloaded(), version), describe(host, version), `seed ${seed} step ${step}`);
        const open = describe(host, version).filter(({ transactionState }) => transactionState.startsWith('Prepare'));
        assert.deepEqual(open, [], `seed ${seed} step ${step}`);
      }

      checkMarkers(world, version, seed);
      committed += [...world.acknowledged.values()].filter((isCommit) => isCommit).length;
      host.coordinator.shutdown(host.nowMs);
      host.settle();
      const unanswered = world.tokens.filter((token) => !host.responses.has(token));
      assert.deepEqual(unanswered, [], `seed ${seed}`);
    }

    assert(version < 2 || committed > runs.length, `only ${committed} commits`);
  });
}

/** Fails if a transaction has two outcomes, or one other than acknowledged. Needs an epoch per transaction. */
function checkMarkers({ host, acknowledged }: World, version: number, seed: number): void {
  if (version < 2) return;
  const ends = new Map<string, boolean>();
  for (const { end } of host.markers) {
    const key = `${end.producerId}/${end.producerEpoch}`;
    assert.equal(ends.get(key) ?? end.isCommit, end.isCommit, `seed ${seed}: ${key} is committed and aborted`);
    ends.set(key, end.isCommit);
  }
  // An abort without partitions has no marker.
  for (const [key, isCommit] of acknowledged)
    assert.equal(ends.get(key) ?? false, isCommit, `seed ${seed}: the end of ${key}`);
}
