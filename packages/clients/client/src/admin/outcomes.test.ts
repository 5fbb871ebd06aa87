import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaError } from '@skarab/base';
import { ApiError, ErrorCode } from '@skarab/protocol';
import { type ItemRequests, type Outcomes, outcomesOf } from './outcomes.ts';

const moved = new ApiError(ErrorCode.NOT_COORDINATOR);
const refused = new ApiError(ErrorCode.GROUP_AUTHORIZATION_FAILED);

/** Repeats up to `attempts` times. */
function cluster(attempts: number): Parameters<typeof outcomesOf>[0] {
  return {
    untilDeadline: (work) => work,
    async repeat(attempt) {
      for (let i = 1; ; i++) {
        try {
          return await attempt();
        } catch (error) {
          if (i === attempts) throw error;
        }
      }
    },
  };
}

function requests(responses: Record<string, (string | KafkaError)[]>, log: string[]): ItemRequests<string, string> {
  return {
    nameOf: (item) => item,
    locate: async (items) => items.map((item) => (item === 'lost' ? refused : item.length)),
    forget: (item) => log.push(`forget ${item}`),
    send: async (nodeId, items) => {
      log.push(`${nodeId}: ${items.join(' ')}`);
      if (nodeId === 3) throw moved;
      return new Map(items.flatMap((item) => responses[item]?.splice(0, 1).map((response) => [item, response]) ?? []));
    },
  };
}

test('requests only items with temporary errors again, and groups them by node', async () => {
  const log: string[] = [];
  const responses = { a: ['A'], b: [moved, 'B'], c: [refused], lost: [] };
  const outcomes: Outcomes<string> = await outcomesOf(
    cluster(9),
    ['a', 'b', 'c', 'lost', 'a'],
    requests(responses, log),
  );
  assert.deepEqual(log, ['1: a b c', 'forget b', '1: b']);
  assert.deepEqual(
    [...outcomes],
    [
      ['a', 'A'],
      ['b', 'B'],
      ['c', refused],
      ['lost', refused],
    ],
  );
});

test('keeps what is known when the time is over', async () => {
  const outcomes = await outcomesOf(cluster(2), ['a', 'xyz', 'bb'], requests({ a: ['A'] }, []));
  assert.equal(outcomes.get('a'), 'A');
  assert.equal(outcomes.get('xyz'), moved);
  const missing = outcomes.get('bb');
  assert.ok(missing instanceof KafkaError && missing.code === 'BAD_RESPONSE');
});

test("keeps the other outcomes if one node's request outlasts the call", async () => {
  const given = requests({ a: ['A'] }, []);
  const send: typeof given.send = (nodeId, items) => (nodeId === 1 ? given.send(nodeId, items) : new Promise(() => {}));
  const expiring = { ...cluster(1), untilDeadline: () => new Promise((resolve) => setImmediate(resolve)) };
  const outcomes = await outcomesOf(expiring, ['a', 'bb'], { ...given, send });
  assert.deepEqual([outcomes.get('a'), (outcomes.get('bb') as KafkaError).code], ['A', 'TIMEOUT']);
});
