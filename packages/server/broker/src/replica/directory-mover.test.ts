import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDataError, StorageError, silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import type { LogManager, PartitionLog } from '@skarab/log';
import { DirectoryMover } from './directory-mover.ts';
import type { Partition } from './partition.ts';

function moverOf(logs: object): DirectoryMover {
  return new DirectoryMover({
    logs: logs as LogManager,
    assign: () => {},
    quota: { record: () => {}, isExceeded: () => false },
    backoffMs: () => 1,
    clock: new ManualClock(0),
    logger: silentLogger,
  });
}

test('starts the next move after one that can be neither completed nor cancelled', async () => {
  const futureOf = (index: number) => ({ topicPartition: { topic: 't', partition: index } }) as PartitionLog;
  const futures = [futureOf(0), futureOf(1)];
  const copied: number[] = [];

  const logs = {
    getFuture: ({ partition }: PartitionLog['topicPartition']) => futures[partition],
    moves: {
      copy: ({ partition }: PartitionLog['topicPartition']) => {
        copied.push(partition);
        return Promise.reject(new CorruptDataError('a segment is damaged'));
      },
      delete: () => {
        throw new StorageError('/b', 'EIO', 'cannot rename');
      },
    },
    directoryId: () => null,
  };

  const mover = moverOf(logs);
  for (const [index, future] of futures.entries())
    mover.resume({ topic: 't', index, isOffline: false, log: { logEndOffset: 0 } } as Partition, future);
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(copied, [0, 1]);
});

test('a move to a hanging disk delays only the moves between the same directories', () => {
  const futures = ['/hanging', '/hanging', '/healthy'].map(
    (logDir, partition) => ({ logDir, topicPartition: { topic: 't', partition } }) as PartitionLog,
  );
  const copied: number[] = [];
  const logs = {
    getFuture: ({ partition }: PartitionLog['topicPartition']) => futures[partition],
    moves: {
      copy: ({ partition }: PartitionLog['topicPartition']) => {
        copied.push(partition);
        return new Promise(() => {});
      },
    },
  };
  const mover = moverOf(logs);
  for (const [index, future] of futures.entries())
    mover.resume({ topic: 't', index, isOffline: false, log: { logDir: '/a', logEndOffset: 0 } } as Partition, future);
  assert.deepEqual(copied, [0, 2]);
});

test('copies larger chunks until it gains on a log that grows faster than one chunk for each write', async () => {
  const log = { logEndOffset: 10 };
  const future = { topicPartition: { topic: 't', partition: 0 }, logEndOffset: 0 };
  const chunks: number[] = [];

  const logs = {
    getFuture: () => future,
    moves: {
      // Each record has 1 MiB, and three arrive while a chunk is written.
      copy: async (_: unknown, maxBytes: number) => {
        chunks.push(maxBytes >> 20);
        future.logEndOffset += maxBytes >> 20;
        log.logEndOffset += 3;
        return maxBytes;
      },
    },
  };

  const clock = new ManualClock(0);
  const mover = new DirectoryMover({
    logs: logs as unknown as LogManager,
    assign: () => {},
    quota: { record: () => {}, isExceeded: () => false },
    backoffMs: () => 1,
    clock,
    logger: silentLogger,
  });

  mover.resume({ topic: 't', index: 0, isOffline: false, log } as Partition, future as PartitionLog);
  while (chunks.length < 5) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(1);
  }

  await mover.stop();
  assert.deepEqual(chunks.slice(0, 5), [1, 2, 4, 4, 4]);
});
