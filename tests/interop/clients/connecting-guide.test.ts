// Needs Linux.
/** Runs the programs and commands of docs/connecting.md. */
import { copyFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Machine, machineFactory, readProgram, readSteps, root } from '../../harness/guide.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { threeMachines } from '../../system/guides/three-machines.ts';
import { requireThirdParty, skarab, startBroker } from '../harness.ts';

const GUIDE = 'docs/connecting.md';
const FILES = { java: 'Payments.java', python: 'payments.py', go: 'main.go' };

const steps = readSteps(GUIDE);
const securedSteps = steps.filter(({ section }) => section === 'Connect to a secured cluster');

/**
 * Saves the programs, and provides what the guide's installation commands would download. False if the test is skipped.
 */
async function savePrograms(t: TestContext, machine: Machine): Promise<boolean> {
  const jvm = await requireKafkaJvm(t);
  const software = jvm && (await requireThirdParty(t, 'go')) && (await requireThirdParty(t, 'python'));
  if (jvm === undefined || software === undefined) return false;

  for (const [language, name] of Object.entries(FILES))
    writeFileSync(join(machine.home, name), readProgram(GUIDE, language));

  symlinkSync(jvm.libs, join(machine.home, 'libs'));
  for (const name of ['go.mod', 'go.sum']) copyFileSync(join(root, 'tests/interop/go', name), join(machine.home, name));
  await machine.shell(`
    PATH='${dirname(software.python)}':'${root}/bin':$PATH
    for name in GOENV GOCACHE GOMODCACHE; do export $name="$(HOME='${homedir()}' go env $name)"; done`);
  return true;
}

test('the programs in Java, Python and Go produce and consume', async (t) => {
  const broker = await startBroker(t, skarab, { 'group.initial.rebalance.delay.ms': '0' });
  const machine = machineFactory(t)('laptop', [['localhost:9092', broker.bootstrapServers]]);
  if (!(await savePrograms(t, machine))) return;

  for (const step of steps) if (!securedSteps.includes(step)) await machine.run(step);
});

test('the programs connect to the cluster of the security guide', async (t) => {
  const { admin, follow } = await threeMachines(t);
  if (!(await savePrograms(t, admin))) return;

  await follow(readSteps('docs/deploy/cluster.md').filter(({ section }) => /^[1-4]\. /.test(section)));
  await follow(readSteps('docs/deploy/security.md').filter(({ section }) => /^[1-6]\. /.test(section)));
  for (const step of securedSteps) await admin.run(step);
});
