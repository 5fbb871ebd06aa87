/** Chaos in a cluster with a random configuration, whose disks are missing, dead and restored. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { seeds } from '../../../harness/seeds.ts';
import { runChaos } from './chaos.ts';
import { rawClient } from './raw-client.ts';
import { drawShape } from './shape.ts';
import { worldFaultsOf } from './world-faults.ts';

for (const seed of seeds(1)) {
  test(`no record within retention disappears from a cluster with the configuration of seed ${seed}`, async (t) => {
    using shape = drawShape(seed);
    t.diagnostic(shape.description);
    const { violations } = await runChaos({
      distribution: skarab,
      nodes: 3,
      shape,
      clients: [rawClient],
      partitions: shape.partitions,
      firstFaults: [...worldFaultsOf(shape), 'kill leader', 'restart all'],
      durationMs: 0,
      seed,
      maxPauseMs: 2000,
      rolling: false,
      say: (line) => t.diagnostic(line),
    });
    assert.deepEqual(violations, []);
  });
}
