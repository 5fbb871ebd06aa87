import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RegistryDecision } from '../core/registry-decision.ts';
import { RegistryWriter } from './registry-writer.ts';
import type { SchemaLog } from './schema-log.ts';

test('makes no changes whose clients have left while they waited', async () => {
  const outage = Promise.withResolvers<void>();
  let offset = 0;
  const log = { catchUp: () => outage.promise, append: async () => ++offset } as unknown as SchemaLog;
  const leader = { writer: { producerId: 1, epoch: 0 }, url: '', term: 1 };
  const writer = new RegistryWriter(log, { leader, leave: () => {} });
  const made: string[] = [];

  const change = (name: string, signal: AbortSignal): Promise<unknown> => {
    const decide = (): RegistryDecision => {
      made.push(name);
      return { records: [], result: name };
    };
    return writer.write(decide, signal);
  };

  const client = new AbortController();
  const changes = [
    change('first', new AbortController().signal),
    change('abandoned', client.signal),
    change('last', new AbortController().signal),
  ];
  client.abort();
  outage.resolve();

  const results = await Promise.allSettled(changes);
  assert.deepEqual(
    results.map(({ status }) => status),
    ['fulfilled', 'rejected', 'fulfilled'],
  );
  assert.deepEqual(made, ['first', 'last']);
});

test('a change is not acknowledged if the broker takes its records for those of an earlier leader', async () => {
  // The group has lost the previous leader's epoch, so this leader appends with the same epoch.
  const log = { catchUp: async () => 7, append: async () => 3 } as unknown as SchemaLog;
  const leader = { writer: { producerId: 1, epoch: 0 }, url: '', term: 1 };
  let elections = 0;
  const writer = new RegistryWriter(log, { leader, leave: () => void elections++ });
  const decide = (): RegistryDecision => ({ records: [{ keytype: 'NOOP' }], result: 1 });
  await assert.rejects(writer.write(decide, new AbortController().signal), { errorCode: 50004 });
  assert.equal(elections, 1);
});
