// Needs Linux, where every address in 127.0.0.0/8 is a loopback address.
import { test } from 'node:test';
import { readSteps } from '../../harness/guide.ts';
import { threeMachines } from './three-machines.ts';

const deployment = readSteps('docs/deploy/cluster.md');

test('the guides deploy, upgrade, repair, back up and restore a cluster of three nodes', async (t) => {
  const { follow, nodes } = await threeMachines(t);
  await follow(deployment);
  await follow(readSteps('docs/upgrades.md'));

  const recovery = readSteps('docs/disaster-recovery.md');
  const failure = recovery.findIndex(({ section }) => section === 'Replace a failed node');
  await follow(recovery.slice(0, failure));
  nodes[2]!.powerOff();
  await nodes[2]!.shell('rm -r "$DATA_DIR"');
  await follow(recovery.slice(failure));
});

test('the security guide gives a cluster with TLS, SASL and ACLs', async (t) => {
  const { follow, admin, nodes } = await threeMachines(t);
  await follow(deployment.filter(({ section }) => /^[1-4]\. /.test(section)));
  await follow(readSteps('docs/deploy/security.md'));
  await admin.shell('! skarab doctor "$HOST1:9093" --command-config admin.properties', 'this is a controller listener');
  const expiry = 'skarab_listener_certificate_expiration_timestamp_seconds{listener="CONTROLLER"}';
  await nodes[0]!.shell('curl "http://$NODE_HOST:9404/metrics"', expiry);
});
