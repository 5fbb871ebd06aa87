/** Disks that turn read-only, as ext4 does after an I/O error. No client writes, so the node must notice by itself. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Simulation } from '../src/cluster/simulation.ts';

async function startIdleNode(t: TestContext, logDirs: string) {
  const properties = { 'log.dirs': logDirs, 'metadata.log.dir': '/data' };
  const simulation = await Simulation.start({ seed: 1, nodes: 1, voters: 1, properties });
  t.after(() => simulation.close());
  simulation.mayFail = true;
  await simulation.pass(6000);
  return { simulation, node: simulation.node(1) };
}

for (const [what, logDirs, readOnly, online] of [
  ['its only disk', '/data', '/data', undefined],
  ['its only data disk', '/a', '/a', undefined],
  ['its metadata disk', '/a', '/data', undefined],
  ['one of its data disks', '/a,/b', '/a', ['/b']],
] as const) {
  for (const when of ['while it runs', 'at its start']) {
    test(`a node ${online ? 'keeps running' : 'exits'} if ${what} is read-only ${when}`, async (t) => {
      const { simulation, node } = await startIdleNode(t, logDirs);
      if (when === 'at its start') node.kill();
      node.storage.makeReadOnly(readOnly);
      node.start();
      await simulation.pass(15_000);

      assert.deepEqual(node.kafka?.broker?.logs.onlineDirectories(), online);
      if (online === undefined) assert.match(String(simulation.failures[0]?.error), /EROFS|is offline/);
    });
  }
}
