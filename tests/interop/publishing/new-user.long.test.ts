// Needs Linux.
/** Publishes a real release to loopback, and follows docs/deploy/releases.md as a new user. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fillPlaceholders } from '../../../tools/release/publish/destinations.ts';
import type { ReleaseManifest } from '../../../tools/release/publish/release.ts';
import { DEBIAN_PACKAGES } from '../../harness/containers/image.ts';
import { outputOf, Podman } from '../../harness/containers/podman.ts';
import { type Machine, machineFactory, readSteps, root } from '../../harness/guide.ts';
import { Kubernetes } from '../../harness/kubernetes/kubernetes.ts';
import { freePorts } from '../../harness/ports.ts';
import { builtOnce } from '../../harness/release.ts';
import { requireThirdParty, runProgram, scratchDirectory } from '../harness.ts';
import { type Rehearsal, startRehearsal } from './rehearsal.ts';
import { IMAGE_CREDENTIALS } from './services.ts';

async function build(script: string, args: readonly string[], env = {}): Promise<void> {
  outputOf(await runProgram('npm', ['run', script, '--', ...args], { cwd: root, env, timeoutMs: 3_600_000 }));
}

/** Returns the directory of a release for both architectures of Linux. */
async function prepareRelease({ directory, variables, run }: Rehearsal): Promise<string> {
  const options = [
    '--target=linux-x64',
    '--target=linux-arm64',
    '--gzip-level=1',
    '--debian-packages',
    DEBIAN_PACKAGES,
  ];
  const built = await builtOnce('release', (output) => build('release', ['--directory', output, ...options]));
  const release = join(directory, 'release');
  await run('cp', '-R', built, release);
  await build('release:prepare', ['--directory', release], variables);
  return release;
}

/** Returns a script that makes a port of this machine's loopback available in the network namespace that runs it. */
async function bridgeTo(t: TestContext, address: string): Promise<string> {
  const { port } = new URL(address.includes('://') ? address : `http://${address}`);
  const path = join(await scratchDirectory(t), 'bridge.sock');
  const server = createServer((socket) => {
    const target = connect(Number(port), '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => target.destroy());
    socket.pipe(target).pipe(socket);
  });
  await once(server.listen(path).unref(), 'listening');
  t.after(() => void server.close());
  return `socat TCP-LISTEN:${port},bind=127.0.0.1,fork,reuseaddr UNIX-CONNECT:${path} </dev/null >/dev/null 2>&1 &
    until socat /dev/null TCP:127.0.0.1:${port} 2>/dev/null; do kill -0 $! || exit 1; sleep 0.1; done; echo $!`;
}

function addCommand(machine: Machine, name: string, command: string): void {
  writeFileSync(join(machine.home, '.bin', name), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
}

test('a new user of a published release', { timeout: 3_600_000 }, async (t) => {
  for (const what of ['debian', 'site-generator', 'podman'] as const) if (!(await requireThirdParty(t, what))) return;
  const rehearsal = await startRehearsal(t);
  if (rehearsal === undefined) return;
  const { github, destinations, directory, run } = rehearsal;
  const release = await prepareRelease(rehearsal);
  const manifest: ReleaseManifest = JSON.parse(readFileSync(join(release, 'release.json'), 'utf8'));
  const { version } = manifest;
  github.git('fetch', '--depth=1', root, `${manifest.commit}:refs/tags/v${version}`);
  t.diagnostic(await rehearsal.publishAll(release));

  const [port, controllerPort] = await freePorts(2);
  const fill = (text: string): string => fillPlaceholders(text, version, destinations);
  const steps = readSteps('docs/deploy/releases.md').map((step) => {
    return { ...step, commands: fill(step.commands), output: fill(step.output) };
  });
  const stepsOf = (section: string) => steps.filter((step) => step.section === section);
  const follow = async (machine: Machine, section: string): Promise<void> => {
    assert.notEqual(stepsOf(section).length, 0);
    for (const step of stepsOf(section)) await machine.run(step);
  };
  const assertFails = (machine: Machine, section: string, at: number, output: string): Promise<void> =>
    machine.run({ ...stepsOf(section)[at]!, mode: 'fails', output });

  const createMachine = machineFactory(t);
  let userCount = 0;
  /** Returns a machine with an empty home directory, which has followed the manual's first section. */
  const newUser = async (substitutions: Parameters<typeof createMachine>[1] = []): Promise<Machine> => {
    const machine = createMachine(`user-${userCount++}`, substitutions);
    const { HOME: _, ...env } = rehearsal.env;
    const lines = Object.entries(env).flatMap(([name, value]) => (value ? `${name}='${value}'` : []));
    // The user confirms npx's prompt, and sees npm's errors even under `npm run --silent`.
    const npm = 'npm_config_cache=~/.npm npm_config_yes=true npm_config_loglevel=notice';
    await machine.shell(`${lines.join('\n')}\nPATH=~/.bin:$PATH; ${npm}`);
    await follow(machine, 'Get the public keys');
    return machine;
  };

  await t.test('reads the manual on the site, with the real addresses', async () => {
    const page = await run('curl', '-fsS', `${destinations.site}/docs/deploy/releases.html`);
    for (const address of Object.values(destinations)) assert.ok(page.includes(address), address);
    assert.doesNotMatch(page, /RELEASE-VERSION|placeholders/);
    const readme = await run('tar', '-xOf', join(release, `skarab-testing-${version}.tgz`), 'package/README.md');
    assert.doesNotMatch(readme, /Before the first release/);
    await run('curl', '-fsS', '-o', '/dev/null', new URL(/src="([^"]+\.js)"/.exec(page)![1]!, destinations.site).href);
  });

  await t.test('finds NOTICE in every archive and package', async () => {
    for (const name of readdirSync(release).filter((name) => /(?<!site)\.(tgz|deb)$/.test(name))) {
      const list = name.endsWith('.deb') ? ['dpkg-deb', '--contents'] : ['tar', '-tf'];
      assert.match(await run(list[0]!, list[1]!, join(release, name)), /\/NOTICE$/m, name);
    }
  });

  await t.test('verifies and runs the executable, but no changed one', async () => {
    await follow(await newUser(), 'Executables');
    const { assets } = github.releases[0]!;
    const [executable, checksums] = [assets.get(`skarab-${version}-linux-x64`)!, assets.get('SHA256SUMS')!];
    const originals = [executable.content, checksums.content] as const;

    const victim = await newUser();
    executable.content = Buffer.from('#!/bin/sh\n');
    await victim.run(stepsOf('Executables')[0]!);
    await assertFails(victim, 'Executables', 1, 'linux-x64: FAILED');
    const forged = `${checksums.content}`.replace(hash('sha256', originals[0]), hash('sha256', executable.content));
    checksums.content = Buffer.from(forged);
    await assertFails(victim, 'Executables', 0, 'BAD signature');
    [executable.content, checksums.content] = originals;
  });

  await t.test('runs npx skarab dev and the client, but installs no changed package', async () => {
    const machine = await newUser([
      ['skarab dev', `skarab dev --listen-addr 127.0.0.1:${port} --controller-listener 127.0.0.1:${controllerPort}`],
      [/\b9092\b/g, `${port}`],
    ]);
    await machine.run(stepsOf('Executables')[0]!);
    // The download must not count towards the time limit of a block that runs in the background.
    await machine.shell('npx skarab --version', version);
    await follow(machine, 'npm packages');
    await machine.interrupt();

    const stored = join(directory, 'npm/@skarab/client');
    const [tarball, packument] = [join(stored, `client-${version}.tgz`), join(stored, 'package.json')];
    const integrity = (): string => hash('sha512', readFileSync(tarball), 'base64');
    const original = integrity();
    const victim = await newUser();
    appendFileSync(tarball, Buffer.alloc(512));
    await assertFails(victim, 'npm packages', 1, 'EINTEGRITY');
    // A registry that also changes its checksum gets past npm, but not past the signed checksums.
    writeFileSync(packument, readFileSync(packument, 'utf8').replaceAll(original, integrity()));
    const careful = await newUser();
    await careful.run(stepsOf('Executables')[0]!);
    await assertFails(careful, 'npm packages', 2, '.tgz: FAILED');
  });

  await t.test('installs the chart, which pulls the image, but no changed chart', async (sub) => {
    if (process.env['KUBECONFIG'] !== undefined) return sub.skip("the nodes of a given cluster can't reach loopback");
    // The node starts without an image of ours, so it has to pull the published one.
    process.env['SKARAB_TEST_IMAGE'] = `${destinations.image}:${version}`;
    const kubernetes = await Kubernetes.start(sub);
    if (kubernetes === undefined) return;
    await kubernetes.local!('run', 'sh', '-c', await bridgeTo(sub, destinations.site));
    await kubernetes.local!('on', '1', 'sh', '-c', await bridgeTo(sub, destinations.image));
    const cluster = (
      await kubernetes.local!('run', 'sh', '-c', 'echo KUBE_STATE=$KUBE_STATE KUBE_TOOLS=$KUBE_TOOLS')
    ).trim();
    const newClusterUser = async (): Promise<Machine> => {
      const machine = await newUser();
      const enter = `env ${cluster} '${root}/tests/harness/kubernetes/local-cluster' run env HOME="$HOME"`;
      for (const name of ['helm', 'kubectl']) addCommand(machine, name, `${enter} ${name} -n ${kubernetes.namespace}`);
      return machine;
    };

    await follow(await newClusterUser(), 'Helm charts');
    const image = await kubernetes.kubectl('get', 'pod/skarab-0', '-o=jsonpath={.status.containerStatuses[0].imageID}');
    assert.equal(image, `${destinations.image}@${manifest.images[0]!.digest}`);

    // The attacker also corrects the index.
    const [chart, index] = [`charts/skarab-chart-${version}.tgz`, 'charts/index.yaml'];
    const changed = Buffer.concat([github.page(chart)!, Buffer.alloc(512)]);
    const forged = `${github.page(index)}`.replace(hash('sha256', github.page(chart)!), hash('sha256', changed));
    github.forgedPages.set(chart, changed).set(index, Buffer.from(forged));
    await assertFails(await newClusterUser(), 'Helm charts', 0, 'sha256 sum does not match');
  });

  await t.test('verifies and runs the image, but no changed one', async (sub) => {
    process.env['CONTAINERS_REGISTRIES_CONF'] = rehearsal.env['CONTAINERS_REGISTRIES_CONF'];
    await using podman = await Podman.start([]);
    const bridge = outputOf(await podman.onHost('sh', ['-c', await bridgeTo(sub, destinations.image)]));
    sub.after(() => void process.kill(Number(bridge)));
    const machine = await newUser();
    addCommand(machine, 'docker', `podman --url ${podman.url}`);
    await follow(machine, 'Images');
    await machine.shell('docker exec skarab test -s /opt/kafka/NOTICE');

    const tagged = `docker://${destinations.image}:${version}`;
    const index = JSON.parse(await run('skopeo', 'inspect', '--raw', tagged));
    const platforms = index.manifests.map(
      ({ platform }: { platform: { architecture: string } }) => platform.architecture,
    );
    assert.deepEqual(platforms, ['amd64', 'arm64', 'unknown', 'unknown']);

    // The tag now names only one image of the index, which has a digest that nobody has signed.
    const credentials = `--dest-creds=${Object.values(IMAGE_CREDENTIALS).join(':')}`;
    await run('skopeo', '--insecure-policy', 'copy', credentials, tagged, tagged);
    await assertFails(machine, 'Images', 0, 'no signatures found');
  });
});
