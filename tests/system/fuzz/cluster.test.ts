/**
 * A short run of `npm run fuzz -- --cluster` for the gate: against one node with threads and TLS, and against three
 * without.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey } from '@skarab/protocol';
import { skarab } from '../../harness/raw-client/brokers.ts';
import { SEED } from '../../harness/seeds.ts';
import { isTimedRun } from '../../harness/time-limits.ts';
import { generateRounds, runCampaign } from './campaign.ts';
import { generateLargest, singly } from './largest-requests.ts';

/**
 * On a shared machine, this only ends a step that hangs. The nodes themselves report work that blocks their event loop.
 */
const maxWaitMs = isTimedRun ? 10_000 : 120_000;
/** APIs whose largest requests have blocked the event loop for a second or more. `--largest` tests all. */
const ONCE_BLOCKING = [
  ApiKey.LIST_GROUPS,
  ApiKey.DESCRIBE_GROUPS,
  ApiKey.DELETE_RECORDS,
  ApiKey.ALTER_CONFIGS,
  ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
];

for (const [nodes, hasThreads] of [
  [1, true],
  [3, false],
] as const) {
  const flags = `--nodes ${nodes}${hasThreads ? ' --threads' : ''}`;
  test(`invalid requests do not affect other clients; ${flags}`, async (t) => {
    t.diagnostic(`SEED=${SEED}; npm run fuzz -- --cluster ${flags} --seed ${SEED}`);
    // Each round opens a connection for each API, which takes much longer with TLS.
    const atLeast = hasThreads ? { responses: 1500, records: 20 } : { responses: 3000, records: 100 };
    const options = { distribution: skarab, nodes, hasThreads, atLeast, maxWaitMs, maxResidentMiB: 1500, width: 4 };
    const rounds = generateRounds(SEED, nodes, hasThreads);
    const { findings, tally, acknowledged, threads } = await runCampaign(options, rounds, 0);
    t.diagnostic(JSON.stringify({ ...tally, acknowledged }));
    assert.deepEqual(
      findings.map(({ what }) => what),
      [],
    );
    assert(tally.responded >= atLeast.responses && acknowledged >= atLeast.records);
    if (hasThreads) assert.deepEqual(threads, ['inspector', 'network']);
  });
}

test('the largest requests do not block the event loop', async () => {
  const options = {
    distribution: skarab,
    nodes: 1,
    maxWaitMs,
    atLeast: { responses: ONCE_BLOCKING.length + 1, records: 0 },
    maxResidentMiB: 1500,
    width: 1,
    keepsRequests: false,
  };

  const { findings, tally } = await runCampaign(
    options,
    singly(generateLargest(SEED, ONCE_BLOCKING, [undefined])),
    Number.POSITIVE_INFINITY,
  );
  assert.deepEqual(
    findings.map(({ what }) => what),
    [],
  );
  assert(tally.sent > ONCE_BLOCKING.length);
});
