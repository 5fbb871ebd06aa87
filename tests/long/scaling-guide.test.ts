// Needs Linux, where every address in 127.0.0.0/8 is a loopback address.
import { test } from 'node:test';
import { readSteps, type Step } from '../harness/guide.ts';
import { threeMachines } from '../system/guides/three-machines.ts';

/**
 * Returns the steps of the scaling guide, changed as it says for a secured cluster, and with all questions confirmed.
 */
function securedScalingSteps(): Step[] {
  return readSteps('docs/deploy/scaling.md').map((step) => ({
    ...step,
    commands: step.commands
      .replaceAll('"$BOOTSTRAP"', () => '"$HOST1:9094,$HOST2:9094,$HOST3:9094" --command-config admin.properties')
      .replace('security.protocol=PLAINTEXT', 'security.protocol=SSL')
      // The disk of the machine that runs the test may be nearly full.
      .replace(/^skarab rebalance .*/m, '$& --yes --set disk.capacity.threshold=1'),
  }));
}

test('the scaling guide adds a node to a secured cluster, makes it a controller, and removes another', async (t) => {
  const { follow, admin, nodes, spare } = await threeMachines(t);
  const security = readSteps('docs/deploy/security.md');
  await follow(readSteps('docs/deploy/cluster.md').filter(({ section }) => /^[1-4]\. /.test(section)));
  await follow(security.filter(({ section }) => /^[1-5]\. /.test(section)));

  const scaling = securedScalingSteps();
  const authorize = scaling.findIndex(({ commands }) => commands.includes('super.users'));
  const check = scaling.findIndex(({ commands }) => commands.includes('/readyz'));
  await follow(scaling.slice(0, authorize));
  await spare.run(security.find(({ section }) => section === '2. Configure the nodes')!);
  await follow(scaling.slice(authorize, check));

  // The rolling restart comes late here, to see that the new node says what it waits for.
  const commands = 'curl "http://$NODE_HOST:9404/readyz"';
  await spare.run({ section: 'the test', mode: 'retry', commands, output: 'denies … super.users' });
  const restart = readSteps('docs/upgrades.md').filter(({ commands }) => commands.startsWith('# On node 1'));
  for (const node of nodes) for (const step of restart) await node.run(step);
  await follow(scaling.slice(check));

  for (const node of nodes) node.powerOff();
  await admin.shell('! skarab doctor "$HOST4:9094" --command-config admin.properties', 'no active controller');
});
