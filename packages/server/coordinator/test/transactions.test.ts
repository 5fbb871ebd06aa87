/**
 * The responses, records and markers of the transaction coordinator, request by request.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, errorName, newListTransactionsRequest } from '@skarab/protocol';
import type { ProducerIdAndEpoch } from '../src/index.ts';
import { transactionRecordSerde } from '../src/transaction/records/transaction-record-serde.ts';
import type { ProducerResult } from '../src/transaction/transaction-requests.ts';
import { TransactionHost, type TransactionHostOptions } from './transaction-host.ts';

const ID = 'txn';

/**
 * Returns a loaded coordinator, and short functions for requests about one transactional ID. Producers are written as
 * `id/epoch`.
 */
function fixture(options: TransactionHostOptions = {}) {
  const host = new TransactionHost(options);
  host.elect();
  const show = ({ errorCode, producerId, producerEpoch }: ProducerResult): string =>
    `${errorName(errorCode)} ${producerId}/${producerEpoch}`;

  const producer = (text: string): ProducerIdAndEpoch => {
    const [producerId = 0, producerEpoch = 0] = text.split('/').map(Number);
    return { producerId, producerEpoch };
  };

  const init = (
    expected: string | null = null,
    fields: { timeoutMs?: number; twoPhase?: boolean; keep?: boolean } = {},
  ): string =>
    show(
      host.ask('initProducerId', {
        transactionalId: ID,
        timeoutMs: fields.timeoutMs ?? 60_000,
        expected: expected === null ? null : producer(expected),
        enableTwoPhaseCommit: fields.twoPhase ?? false,
        keepPreparedTransaction: fields.keep ?? false,
      }),
    );

  const at = (partition: number) => ({ topic: 't', partition });
  const add = (as: string, partitions = [0], transactionVersion = 2): string =>
    errorName(
      host.ask('addPartitions', {
        transactionalId: ID,
        ...producer(as),
        partitions: partitions.map(at),
        transactionVersion,
      }),
    );

  const verify = (as: string, partitions = [0]): string[] =>
    host
      .ask('verifyPartitions', { transactionalId: ID, ...producer(as), partitions: partitions.map(at) })
      .map(errorName);
  const end = (as: string, isCommit: boolean, transactionVersion = 2): string =>
    show(host.ask('endTransaction', { transactionalId: ID, ...producer(as), isCommit, transactionVersion }));

  const state = (): string => {
    const { errorCode, transactionState, producerId, producerEpoch, topics } = host.ask('describeTransaction', ID);
    if (errorCode !== ErrorCode.NONE) return errorName(errorCode);
    const partitions = topics.flatMap((topic) => topic.partitions).join(',');
    return `${transactionState} ${producerId}/${producerEpoch} [${partitions}]`;
  };

  const markers = (): string[] =>
    host.markers.splice(0).map(({ end: { isCommit, producerId, producerEpoch, transactionVersion }, partitions }) => {
      const where = partitions.map(({ partition }) => partition).join(',');
      return `${isCommit ? 'commit' : 'abort'} of ${producerId}/${producerEpoch} version ${transactionVersion} to ${where}`;
    });
  return { host, init, add, verify, end, state, markers };
}

test('a producer gets a new epoch for each transaction', () => {
  const { init, add, verify, end, state, markers } = fixture();
  assert.equal(init(), 'NONE 100/0');
  assert.equal(state(), 'Empty 100/0 []');
  assert.equal(add('100/0', [0, 1]), 'NONE');
  assert.equal(add('100/0', [1, 2]), 'NONE');
  assert.equal(add('100/0', [2]), 'NONE');
  assert.deepEqual(verify('100/0', [0, 9]), ['NONE', 'TRANSACTION_ABORTABLE']);
  assert.equal(state(), 'Ongoing 100/0 [0,1,2]');
  assert.equal(end('100/0', true), 'NONE 100/1');
  assert.deepEqual(markers(), ['commit of 100/1 version 2 to 0,1,2']);
  assert.equal(state(), 'CompleteCommit 100/1 []');
  assert.equal(end('100/0', true), 'NONE 100/1');
  assert.equal(end('100/0', false), 'INVALID_TXN_STATE -1/-1');
  assert.equal(end('100/1', true), 'INVALID_TXN_STATE -1/-1');
  assert.equal(end('100/1', false), 'NONE 100/2');
  assert.equal(state(), 'PrepareAbort 100/2 []');
});

test('an abort without partitions completes without markers', () => {
  const { host, init, end, state, markers } = fixture();
  init();
  assert.equal(end('100/0', false), 'NONE 100/1');
  host.advance(0);
  assert.deepEqual([state(), markers()], ['CompleteAbort 100/1 []', []]);
});

test('clients without epoch bump keep their epoch and may repeat EndTxn only with the same outcome', () => {
  const { init, add, end, markers } = fixture();
  init();
  assert.equal(end('100/0', true, 0), 'INVALID_TXN_STATE -1/-1');
  add('100/0', [0], 0);
  assert.equal(end('100/0', true, 0), 'NONE -1/-1');
  assert.deepEqual(markers(), ['commit of 100/0 version 0 to 0']);
  assert.equal(end('100/0', true, 0), 'NONE -1/-1');
  assert.equal(end('100/0', false, 0), 'INVALID_TXN_STATE -1/-1');
  assert.equal(add('100/0', [0], 0), 'NONE');
});

test('rejects unknown producers', () => {
  const { init, add, verify, end } = fixture();
  assert.deepEqual(
    [add('1/0'), end('1/0', true)],
    ['INVALID_PRODUCER_ID_MAPPING', 'INVALID_PRODUCER_ID_MAPPING -1/-1'],
  );
  init();
  assert.deepEqual([add('7/0'), add('100/9')], ['INVALID_PRODUCER_ID_MAPPING', 'PRODUCER_FENCED']);
  assert.deepEqual([verify('7/0'), verify('100/9')], [['INVALID_PRODUCER_ID_MAPPING'], ['PRODUCER_FENCED']]);
  assert.deepEqual(
    [end('7/0', true), end('100/9', true)],
    ['INVALID_PRODUCER_ID_MAPPING -1/-1', 'PRODUCER_FENCED -1/-1'],
  );
  assert.deepEqual(
    [end('7/0', true, 0), end('100/9', true, 0)],
    ['INVALID_PRODUCER_ID_MAPPING -1/-1', 'PRODUCER_FENCED -1/-1'],
  );
});

test('adds and verifies partitions only for the current epoch', () => {
  const { init, add, verify, end, state } = fixture();
  assert.deepEqual([init(), add('100/0'), end('100/0', true)], ['NONE 100/0', 'NONE', 'NONE 100/1']);
  for (const other of ['100/0', '100/2']) {
    assert.equal(add(other, [1]), 'PRODUCER_FENCED', other);
    assert.equal(state(), 'CompleteCommit 100/1 []');
  }
  assert.equal(add('100/1', [1]), 'NONE');
  for (const other of ['100/0', '100/2']) {
    assert.equal(add(other, [1]), 'PRODUCER_FENCED', `${other}, for a partition that was added`);
    assert.deepEqual(verify(other, [1]), ['PRODUCER_FENCED'], other);
  }
  assert.equal(state(), 'Ongoing 100/1 [1]');
});

test('a late repetition of a commit does not end the next transaction', () => {
  const { init, add, end, state } = fixture();
  assert.deepEqual([init(), add('100/0'), end('100/0', true)], ['NONE 100/0', 'NONE', 'NONE 100/1']);
  assert.equal(add('100/1', [1]), 'NONE');
  assert.equal(end('100/0', true), 'PRODUCER_FENCED -1/-1');
  assert.equal(state(), 'Ongoing 100/1 [1]');
});

test('a producer recovers with the epoch it has, and may repeat the request', () => {
  const { init } = fixture();
  init();
  assert.equal(init('100/0'), 'NONE 100/1');
  assert.equal(init('100/0'), 'NONE 100/1');
  assert.equal(init('100/1'), 'NONE 100/2');
  assert.equal(init('100/0'), 'PRODUCER_FENCED -1/-1');
  assert.equal(init('55/2'), 'PRODUCER_FENCED -1/-1');
  assert.equal(init(), 'NONE 100/3');
  assert.equal(init('100/2'), 'PRODUCER_FENCED -1/-1');
});

test('the transactional ID is pending while a change is uncommitted', () => {
  const { host, init, add, verify, end, state } = fixture();
  init();
  host.isHoldingCommits = true;

  const token = host.send('addPartitions', {
    transactionalId: ID,
    producerId: 100,
    producerEpoch: 0,
    partitions: [{ topic: 't', partition: 0 }],
    transactionVersion: 2,
  });

  assert.deepEqual(
    [init(), add('100/0'), end('100/0', true), end('100/0', true, 0), end('100/7', true, 0)],
    [
      'CONCURRENT_TRANSACTIONS -1/-1',
      'CONCURRENT_TRANSACTIONS',
      'CONCURRENT_TRANSACTIONS -1/-1',
      'CONCURRENT_TRANSACTIONS -1/-1',
      'PRODUCER_FENCED -1/-1',
    ],
  );
  assert.deepEqual([verify('100/0'), state()], [['TRANSACTION_ABORTABLE'], 'Empty 100/0 []']);
  host.commit();
  assert.deepEqual([host.responses.get(token), state()], [ErrorCode.NONE, 'Ongoing 100/0 [0]']);
});

test('while markers are written, the transactional ID is pending and describes the partitions without a marker', () => {
  const { host, init, add, verify, end, state } = fixture();
  init();
  add('100/0', [0, 1]);
  host.isHoldingMarkers = true;
  assert.equal(end('100/0', true), 'NONE 100/1');
  assert.deepEqual(
    [end('100/0', true), add('100/1'), init()],
    ['CONCURRENT_TRANSACTIONS -1/-1', 'CONCURRENT_TRANSACTIONS', 'CONCURRENT_TRANSACTIONS -1/-1'],
  );
  assert.deepEqual(verify('100/1'), ['CONCURRENT_TRANSACTIONS']);
  host.markerError = (_topic, partition) => (partition === 0 ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER);
  host.releaseMarkers();
  assert.equal(state(), 'PrepareCommit 100/1 [1]');
  host.markerError = () => ErrorCode.NONE;
  host.advance(100);
  assert.equal(state(), 'CompleteCommit 100/1 []');
});

test('ignores late marker results after the coordinator moved away and back', () => {
  const { host, init, add, end, state } = fixture();
  init();
  add('100/0');
  host.isHoldingMarkers = true;
  end('100/0', true);
  const [late] = host.heldMarkers;
  host.resign();

  // Another broker ends the transaction and begins the next one.
  const other = host.reloaded();
  other.releaseMarkers();
  const producer = { transactionalId: ID, producerId: 100, producerEpoch: 1, transactionVersion: 2 };
  assert.equal(other.ask('addPartitions', { ...producer, partitions: [{ topic: 't', partition: 0 }] }), ErrorCode.NONE);

  other.isHoldingMarkers = true;
  other.send('endTransaction', { ...producer, isCommit: true });
  for (const [partition, log] of other.logs) host.logs.set(partition, log);
  host.elect();
  host.coordinator.onMarkersWritten(late!, [{ topic: 't', partition: 0, errorCode: ErrorCode.NONE }], host.nowMs);
  host.settle();
  assert.equal(state(), 'PrepareCommit 100/2 [0]');
  host.releaseMarkers();
  assert.equal(state(), 'CompleteCommit 100/2 []');
});

test('gives up when a marker is fenced, and skips partitions that do not support transactions', () => {
  for (const [error, expected] of [
    [ErrorCode.INVALID_PRODUCER_EPOCH, 'PrepareCommit 100/1 [0]'],
    [ErrorCode.TRANSACTION_COORDINATOR_FENCED, 'PrepareCommit 100/1 [0]'],
    [ErrorCode.UNSUPPORTED_VERSION, 'CompleteCommit 100/1 []'],
  ] as const) {
    const { host, init, add, end, state, markers } = fixture();
    init();
    add('100/0');
    host.markerError = () => error;
    end('100/0', true);
    markers();
    host.advance(60_000);
    assert.deepEqual([state(), markers()], [expected, []], errorName(error));
  }
});

test('a producer that starts while a transaction is open fences and aborts it', () => {
  const { init, add, end, state, markers } = fixture();
  init();
  add('100/0');
  assert.equal(init(), 'CONCURRENT_TRANSACTIONS -1/-1');
  assert.deepEqual(markers(), ['abort of 100/1 version 2 to 0']);
  assert.equal(state(), 'CompleteAbort 100/1 []');
  assert.equal(init(), 'NONE 100/2');
  assert.equal(end('100/0', true), 'PRODUCER_FENCED -1/-1');
});

test('without epoch bump, a fence that cannot be written stays in force', () => {
  const { host, init, add, end, state } = fixture({ transactionVersion: 1 });
  init();
  add('100/0', [0], 0);
  host.failNext.push(ErrorCode.NOT_ENOUGH_REPLICAS);
  assert.equal(init(), 'COORDINATOR_NOT_AVAILABLE -1/-1');
  assert.equal(state(), 'Ongoing 100/1 [0]');
  assert.equal(end('100/0', true, 0), 'PRODUCER_FENCED -1/-1');
  assert.equal(init(), 'CONCURRENT_TRANSACTIONS -1/-1');
  assert.equal(state(), 'CompleteAbort 100/1 []');
});

test('a failed write leaves no trace', () => {
  const { host, init, add, end, state } = fixture();
  host.failNext.push(ErrorCode.KAFKA_STORAGE_ERROR);
  assert.equal(init(), 'NOT_COORDINATOR -1/-1');
  assert.equal(state(), 'TRANSACTIONAL_ID_NOT_FOUND');
  assert.equal(init(), 'NONE 101/0');
  host.failNext.push(ErrorCode.MESSAGE_TOO_LARGE);
  assert.equal(add('101/0'), 'UNKNOWN_SERVER_ERROR');
  assert.equal(add('101/0'), 'NONE');
  host.failNext.push(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  assert.equal(end('101/0', true), 'COORDINATOR_NOT_AVAILABLE -1/-1');
  assert.equal(state(), 'Ongoing 101/0 [0]');
  // The second write of this request is the completion, which is retried.
  host.failNext.push(ErrorCode.NONE, ErrorCode.NOT_ENOUGH_REPLICAS);
  assert.equal(end('101/0', true), 'NONE 101/1');
  assert.equal(state(), 'PrepareCommit 101/1 []');
  host.advance(100);
  assert.equal(state(), 'CompleteCommit 101/1 []');
});

/** Restarts the producer until it has the given epoch. */
function exhaust(init: (expected?: string | null) => string, epoch: number): void {
  for (let i = 0; i <= epoch; i++) init();
}

test('EndTxn returns a new producer ID when the epochs are exhausted', () => {
  const { init, add, end, state, markers } = fixture();
  exhaust(init, 32766);
  assert.equal(state(), 'Empty 100/32766 []');
  add('100/32766');
  assert.equal(end('100/32766', true), 'NONE 101/0');
  assert.deepEqual(markers(), ['commit of 100/32767 version 2 to 0']);
  assert.equal(state(), 'CompleteCommit 101/0 []');
  assert.equal(end('100/32766', true), 'NONE 101/0');
  assert.equal(end('100/32766', false), 'INVALID_TXN_STATE -1/-1');
  assert.equal(add('101/0'), 'NONE');
  assert.equal(end('100/32766', true), 'INVALID_PRODUCER_ID_MAPPING -1/-1');
});

test('InitProducerId returns a new producer ID when the epochs are exhausted', () => {
  const { host, init } = fixture();
  exhaust(init, 32766);
  assert.equal(init('100/5'), 'UNKNOWN_SERVER_ERROR -1/-1');
  host.nextProducerId = null;
  assert.equal(init(), 'COORDINATOR_LOAD_IN_PROGRESS -1/-1');
  host.nextProducerId = 500;
  assert.equal(init('100/32766'), 'NONE 500/0');
  assert.equal(init('100/32766'), 'NONE 500/0');
});

test('returns COORDINATOR_LOAD_IN_PROGRESS while no producer ID is available', () => {
  const { host, init } = fixture();
  host.nextProducerId = null;
  assert.equal(init(), 'COORDINATOR_LOAD_IN_PROGRESS -1/-1');
  host.nextProducerId = 7;
  assert.equal(init(), 'NONE 7/0');
});

test('aborts timed-out transactions, except for two-phase commit', () => {
  const { host, init, add, state, markers } = fixture({ config: { isTwoPhaseCommitEnabled: true } });
  init(null, { timeoutMs: 15_000 });
  add('100/0');
  host.advance(20_000);
  assert.deepEqual([state(), markers()], ['CompleteAbort 100/1 []', ['abort of 100/1 version 2 to 0']]);
  assert.equal(init(null, { twoPhase: true, timeoutMs: -5 }), 'NONE 100/2');
  add('100/2');
  host.advance(24 * 3_600_000);
  assert.equal(state(), 'Ongoing 100/2 [0]');
});

test('returns PRODUCER_FENCED for a commit that arrives after the timeout, and accepts the abort (KAFKA-20785)', () => {
  const { host, init, add, end, state } = fixture();
  init(null, { timeoutMs: 15_000 });
  add('100/0');
  host.advance(20_000);
  assert.equal(end('100/0', true), 'PRODUCER_FENCED -1/-1');
  assert.equal(end('100/1', true), 'INVALID_TXN_STATE -1/-1');
  assert.equal(end('100/0', false), 'NONE 100/1');
  assert.equal(state(), 'CompleteAbort 100/1 []');
});

test('retries a failed abort of a timed-out transaction in the next round', () => {
  const { host, init, add, state } = fixture();
  init(null, { timeoutMs: 5_000 });
  add('100/0');
  host.failNext.push(ErrorCode.NOT_ENOUGH_REPLICAS);
  host.advance(10_000);
  assert.equal(state(), 'Ongoing 100/0 [0]');
  host.advance(10_000);
  assert.equal(state(), 'CompleteAbort 100/1 []');
});

test('validates two-phase commit and the transaction timeout', () => {
  const { init } = fixture();
  assert.equal(init(null, { twoPhase: true }), 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED -1/-1');
  assert.equal(init(null, { keep: true }), 'UNSUPPORTED_VERSION -1/-1');
  const timeouts = [-1, 0, 900_001].map((timeoutMs) => init(null, { timeoutMs }));
  assert.deepEqual(new Set(timeouts), new Set(['INVALID_TRANSACTION_TIMEOUT -1/-1']));
  assert.equal(init(null, { timeoutMs: 900_000 }), 'NONE 100/0');
});

test('an unused transactional ID expires, one with an open transaction does not', () => {
  const { host, init, add, end, state } = fixture({
    config: { idExpirationMs: 7_200_000, isTwoPhaseCommitEnabled: true },
  });
  init(null, { twoPhase: true });
  add('100/0');
  host.advance(8 * 3_600_000);
  assert.equal(state(), 'Ongoing 100/0 [0]');
  end('100/0', true);
  host.advance(3_600_000);
  assert.equal(state(), 'CompleteCommit 100/1 []');
  host.advance(2 * 3_600_000);
  assert.equal(state(), 'TRANSACTIONAL_ID_NOT_FOUND');
  assert.equal(host.reloaded().ask('describeTransaction', ID).errorCode, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
});

test('after a load, prepared transactions are completed', () => {
  const { host, init, add, end } = fixture();
  init();
  add('100/0', [3]);
  host.isHoldingMarkers = true;
  end('100/0', true);
  const fresh = host.reloaded();
  assert.deepEqual(
    fresh.heldMarkers.map((marker) => [marker.end.isCommit, marker.end.producerEpoch, marker.partitions]),
    [[true, 1, [{ topic: 't', partition: 3 }]]],
  );
  fresh.releaseMarkers();
  assert.equal(fresh.ask('describeTransaction', ID).transactionState, 'CompleteCommit');
  // The results of the earlier attempt are ignored.
  host.resign();
  host.releaseMarkers();
  assert.equal(host.ask('describeTransaction', ID).errorCode, ErrorCode.NOT_COORDINATOR);
});

test('completes a transaction in the next round if its outcome is committed after the request timed out', () => {
  const { host, init, add, state, markers } = fixture({ config: { writeTimeoutMs: 1_000 } });
  init();
  add('100/0');
  host.isHoldingCommits = true;
  const token = host.send('endTransaction', {
    transactionalId: ID,
    producerId: 100,
    producerEpoch: 0,
    isCommit: true,
    transactionVersion: 2,
  });
  host.advance(1_500);
  assert.equal((host.responses.get(token) as ProducerResult).errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  host.commit();
  assert.deepEqual([state(), markers()], ['PrepareCommit 100/1 [0]', []]);
  host.advance(10_000);
  assert.deepEqual([state(), markers()], ['CompleteCommit 100/1 []', ['commit of 100/1 version 2 to 0']]);
});

test('writes no further markers while the completion of a transaction waits for its commit', () => {
  const { host, init, add, end, state } = fixture({ config: { writeTimeoutMs: 1_000 }, transactionVersion: 1 });
  init();
  add('100/0', [0], 0);
  host.isHoldingMarkers = true;
  end('100/0', false, 0);
  host.isHoldingCommits = true;
  host.releaseMarkers();
  for (let i = 0; i < 30; i++) host.advance(1_000);
  // They could arrive during the next transaction, which has the same epoch, and end it.
  assert.equal(host.markers.length, 1);
  host.commit();
  assert.equal(state(), 'CompleteAbort 100/0 []');
});

test('rejects requests before the load, after a resignation, and after shutdown', () => {
  const host = new TransactionHost();
  const errorOf = (): string => errorName(host.ask('describeTransaction', ID).errorCode);
  assert.equal(errorOf(), 'NOT_COORDINATOR');
  host.coordinator.onElected(0, 1);
  host.coordinator.handleRequest('listTransactions', newListTransactionsRequest(), 1000, 0);
  host.settle();
  assert.deepEqual(
    (host.responses.get(1000) as { errorCode: number }).errorCode,
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  );
  assert.equal(errorOf(), 'TRANSACTIONAL_ID_NOT_FOUND');
  host.resign();
  assert.equal(errorOf(), 'NOT_COORDINATOR');
  host.coordinator.shutdown(0);
  assert.equal(errorOf(), 'COORDINATOR_NOT_AVAILABLE');
});

test('writes and reads value version 0 at transaction version 0', () => {
  const { host, init, add } = fixture({ transactionVersion: 0 });
  init();
  add('100/0', [0, 1], 0);
  const versions = host.log(0).batches.flatMap((batch) =>
    [...batch.records()].map(({ key, value }) => {
      const record = transactionRecordSerde.decode(key!, value);
      return typeof record === 'number' ? record : `${record.valueVersion} ${record.metadata?.state}`;
    }),
  );
  assert.deepEqual(versions, ['0 Empty', '0 Ongoing']);
  assert.equal(host.reloaded().ask('describeTransaction', ID).transactionState, 'Ongoing');
});
