// Needs Linux.
/** Runs the blocks of the guides that are marked `setup`: downloads, release builds, sudo, systemd and containers. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { outputOf, Podman } from '../harness/containers/podman.ts';
import { readProgram, readSteps, root } from '../harness/guide.ts';
import { runProgram } from '../harness/kafka-jvm/program.ts';
import { HostClient } from '../interop/containers/harness.ts';
import { requireThirdParty, scratchDirectory, skarab, startBroker } from '../interop/harness.ts';
import { bootMachine, type Machine } from '../interop/release/machine.ts';

const setupBlocks = (guide: string): string[] =>
  readSteps(guide).flatMap(({ mode, commands }) => (mode === 'setup' ? commands : []));

async function run(script: string, cwd: string): Promise<string> {
  return outputOf(await runProgram('bash', ['-eo', 'pipefail', '-c', script], { cwd, timeoutMs: 3_600_000 }));
}

test('the programs of the guide to connecting run with the libraries that it downloads', async (t) => {
  const guide = 'docs/connecting.md';
  const broker = await startBroker(t, skarab, { 'group.initial.rebalance.delay.ms': '0' });
  const directory = await scratchDirectory(t);
  for (const [language, name] of Object.entries({ java: 'Payments.java', python: 'payments.py', go: 'main.go' }))
    writeFileSync(join(directory, name), readProgram(guide, language));

  const steps = readSteps(guide).filter(({ section }) => section !== 'Connect to a secured cluster');
  const script = steps.map(({ commands }) => commands.replaceAll('localhost:9092', broker.bootstrapServers));
  await run(`python3 -m venv .venv; source .venv/bin/activate; PATH+=:'${root}/bin'\n${script.join('')}`, directory);
});

/** Node 1 is installed as printed, by a user with sudo. The others are rehearsed beside it, as the guide describes. */
async function deployUnderSystemd(machine: Machine, tarball: string): Promise<void> {
  await machine.run(`useradd --create-home ada; echo 'ada ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ada
    cp ${machine.copy(tarball)} ${machine.copy(join(root, 'deploy/deb/skarab.service'))} ~ada`);
  const steps = readSteps('docs/deploy/cluster.md');
  const blocks = (section: RegExp): string =>
    steps
      .filter((step) => section.test(step.section) && step.mode !== 'retry' && !step.commands.includes('npm ci'))
      .map(({ commands }) => commands.replace(/kafka(\d)\.example\.com/g, '127.0.0.$1').replace(/.* scp .*/, ''))
      .join('');

  const node = blocks(/^[345]\. /);
  const rehearsed = [2, 3].map((id) =>
    node
      .replace('=1 NODE_HOST=$HOST1', `=${id} NODE_HOST=$HOST${id}`)
      .replace(/=\/(etc|var\/lib)\/skarab/g, `=$PWD/$1${id}`),
  );
  const untilReady = 'curl --fail --retry 300 --retry-delay 1 --retry-all-errors "http://$NODE_HOST:9404/readyz"\n';
  const upgrade = `NEW_VERSION=0.2.0\n${setupBlocks('docs/upgrades.md').join('')}sudo systemctl restart skarab\n`;
  const script = [blocks(/^[12]\. /), ...rehearsed, node, untilReady, blocks(/systemd/), upgrade];

  await machine.run(`cat >guide.sh <<'SCRIPT'\n${script.join('')}${untilReady}SCRIPT
    runuser --login ada --command 'bash -eo pipefail /tmp/guide.sh >guide.log 2>&1 || { cat guide.log; false; }'`);
  assert.equal(await machine.run('ps -o user= -p $(systemctl show --value -p MainPID skarab)'), 'ada');
}

test('the installation steps of the guides work in a fresh clone', async (t) => {
  const directory = await scratchDirectory(t);
  const clone = join(directory, 'skarab');
  await run(`git clone --quiet '${root}' skarab`, directory);
  await run(setupBlocks('docs/deploy/cluster.md')[0]!, clone);
  const [libraries = '', container = ''] = setupBlocks('docs/getting-started.md');

  await t.test('the tarball is installed, runs under systemd, and is upgraded', async (t) => {
    const machine = (await requireThirdParty(t, 'systemd')) && (await bootMachine(t));
    if (machine !== undefined)
      await deployUnderSystemd(machine, join(clone, 'dist/release/skarab-0.2.0-linux-x64.tgz'));
  });

  await t.test('the libraries are packed and installed', async () => {
    mkdirSync(join(directory, 'my-project'));
    writeFileSync(join(directory, 'my-project', 'package.json'), '{}');
    await run(`${libraries}node --input-type=module --eval "import '@skarab/testing'"`, clone);
  });

  await t.test('the image is built, loaded and started, with podman in place of Docker', async (t) => {
    for (const name of ['podman', 'kcat'] as const) if (!(await requireThirdParty(t, name))) return;
    await using podman = await Podman.start([]);
    const docker = `docker() { podman --url ${podman.url} "$@"; }`;
    await run(`${docker}\n${container.replace('docker run', 'docker run --detach')}`, clone);
    const client = new HostClient(podman, 'localhost:9092');
    await client.untilBrokers(1);
    await client.assertRoundTrip();
  });
});
