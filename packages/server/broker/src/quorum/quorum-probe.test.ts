import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import type { Dialer } from '@skarab/connections';
import { QuorumProbe } from './quorum-probe.ts';

type Outcome = 'accepted' | 'refused' | 'timeout';

/**
 * Voter n listens at port n. `outcomes` has the outcome of a connection attempt to each voter; `known` is the number of
 * voters with a known address.
 */
function quorumProbe(nodeId: number, outcomes: readonly Outcome[], known = outcomes.length): QuorumProbe {
  const dialer: Dialer = {
    dial({ port }, events) {
      const outcome = outcomes[port - 1];
      queueMicrotask(() => {
        if (outcome === 'accepted') events.onOpen();
        if (outcome === 'refused') events.onClosed('connection refused', true);
      });
      return { write: () => {}, close: () => events.onClosed('closed by this side') };
    },
  };
  const addresses = outcomes.map((_, index) => ({ nodeId: index + 1, host: 'voter', port: index + 1 })).slice(0, known);

  return new QuorumProbe({
    nodeId,
    voterCount: () => outcomes.length,
    addresses: () => addresses,
    dialer,
    clock: systemClock,
  });
}

for (const { nodeId, outcomes, known, isPossible, when } of [
  { nodeId: 1, outcomes: ['refused'], isPossible: true, when: 'this node is the only voter' },
  { nodeId: 1, outcomes: ['refused', 'refused'], isPossible: false, when: 'one of two voters runs' },
  { nodeId: 1, outcomes: ['refused', 'refused', 'accepted'], isPossible: true, when: 'two of three voters run' },
  { nodeId: 1, outcomes: ['refused', 'refused', 'refused'], isPossible: false, when: 'one of three voters runs' },
  {
    nodeId: 9,
    outcomes: ['accepted', 'refused', 'refused'],
    isPossible: false,
    when: 'only one voter and an observer run',
  },
  { nodeId: 1, outcomes: ['accepted', 'refused', 'timeout'], isPossible: true, when: 'a voter does not respond' },
  {
    nodeId: 9,
    outcomes: ['refused', 'refused', 'refused'],
    known: 1,
    isPossible: true,
    when: 'two addresses are unknown',
  },
  { nodeId: 9, outcomes: [], isPossible: true, when: 'all voters are unknown' },
] as const) {
  test(`a quorum is ${isPossible ? 'possible' : 'impossible'} when ${when}`, async () => {
    const keepAlive = setInterval(() => {}, 100);
    assert.equal(await quorumProbe(nodeId, outcomes, known).isQuorumPossible(), isPossible);
    clearInterval(keepAlive);
  });
}
