/** What an operator meets: requests at the same time, systems that are away, and mistakes in configurations. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { scriptedSource, statesOf, until, Workers } from './workers.ts';

const broker = await startBroker();
after(() => broker.close());

const SOURCE = { 'connector.class': 'test.Source' };

test('patches that arrive together all take effect', async (t) => {
  const { herder } = await new Workers(t, broker, { plugins: [scriptedSource([])] }).start();
  await herder.put('s', SOURCE);
  await Promise.all(['a', 'b', 'c'].map((name) => herder.patch('s', { [name]: '1' })));
  assert.deepEqual(herder.info('s').config, { ...SOURCE, name: 's', a: '1', b: '1', c: '1' });
});

test('a patch does not bring back a connector that was deleted during its validation', async (t) => {
  const [entered, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<[]>()];
  const plugin = scriptedSource([], {
    validate: async ({ properties }) => {
      if (properties['slow'] === undefined) return [];
      entered.resolve();
      return gate.promise;
    },
  });
  const { herder } = await new Workers(t, broker, { plugins: [plugin] }).start();
  await herder.put('s', SOURCE);
  const patching = herder.patch('s', { slow: 'true' });
  await entered.promise;
  await herder.delete('s');
  gate.resolve([]);
  await assert.rejects(patching, { status: 404 });
});

test('other connectors start while a reset of offsets waits for its system', async (t) => {
  const [entered, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<boolean>()];
  const alterOffsets = (): Promise<boolean> => {
    entered.resolve();
    return gate.promise;
  };
  const { herder } = await new Workers(t, broker, { plugins: [scriptedSource([], { alterOffsets })] }).start();
  await herder.put('slow', SOURCE, { target: 'STOPPED' });
  const resetting = herder.changeOffsets('slow');
  await entered.promise;
  await herder.put('other', SOURCE);
  await until(t, () => statesOf(herder, 'other') === 'RUNNING RUNNING');
  gate.resolve(true);
  assert.match(await resetting, /reset successfully/);
});
