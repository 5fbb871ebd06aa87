/** What both images promise as containers: user, file system, signals, memory, and the commands inside. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { builtImage, IMAGE_NAMES } from '../../harness/containers/image.ts';
import { outputOf, type Podman } from '../../harness/containers/podman.ts';
import { eventually } from '../../harness/eventually.ts';
import { HostClient, IMAGE, STARTED, startPodman } from './harness.ts';
import { runStrimziTests } from './strimzi.ts';

const MIB = 1024 * 1024;
/** Docker mounts nothing at /tmp of a read-only root, unlike podman. */
const RESTRICTED = '--read-only --read-only-tmpfs=false --cap-drop ALL --security-opt no-new-privileges'.split(' ');
const METRICS = ['--env', 'SKARAB_METRICS_ADDR=:9404'];
const EAGER_CLEANER = ['skarab', 'container', '--set', 'log.cleaner.backoff.ms=200'];
const SERVER = ['--bootstrap-server', 'localhost:9092'];

/** Returns the ID of a container whose node serves clients. It is removed when the test ends. */
async function startNode(t: TestContext, podman: Podman, ...args: readonly string[]): Promise<string> {
  const id = await podman.run('run', '--detach', '--publish', '9092:9092', ...args);
  t.after(() => podman.run('rm', '--force', '--time', '0', '--volumes', id));
  await podman.untilLogged(id, STARTED);
  return id;
}

async function heapLimitMiB(podman: Podman, id: string): Promise<number> {
  const metrics = await podman.run('exec', id, 'wget', '-q', '-O', '-', 'http://127.0.0.1:9404/metrics');
  return Number(/^\w+_max\w*\{area="heap"\} (.+)$/m.exec(metrics)?.[1]) / MIB;
}

async function runsRestricted(t: TestContext, podman: Podman, image: string): Promise<void> {
  const id = await startNode(t, podman, ...RESTRICTED, image);
  assert.equal(await podman.run('inspect', '--format', '{{.Config.User}}', id), '1000');
  const client = new HostClient(podman, 'localhost:9092');
  await client.assertRoundTrip();
  assert.equal(await podman.run('exec', id, '/opt/kafka/bin/kafka-topics.sh', ...SERVER, '--list'), 'greetings');
  assert.equal((await podman.attempt('exec', id, 'sh', '-c', 'true')).code === 0, image === IMAGE);
  assert.equal(await podman.stop(id), 0);
  assert.match(await podman.run('logs', id), /Kafka Server stopped/);
  await podman.run('start', id);
  assert.equal(await eventually(() => client.first('greetings')), 'hello');
}

async function hasScripts(t: TestContext, podman: Podman): Promise<void> {
  const id = await startNode(t, podman, IMAGE);
  const shell = (script: string): Promise<string> => podman.run('exec', id, 'sh', '-ec', script);
  const scripts = readdirSync(join(import.meta.dirname, '../../../bin')).filter((name) => name.endsWith('.sh'));
  await shell(`for script in ${scripts.join(' ')}; do test -x /opt/kafka/bin/$script; done`);
  // A link to a command that BusyBox or toybox does not have would fail only when it is used.
  const lacking = `cd /usr/bin; for name in *; do case $(readlink $name) in
    busybox) busybox --list | grep -qxF $name || echo $name;; toybox) toybox | grep -qw $name || echo $name;; esac; done`;
  assert.equal(await shell(lacking), '');
  await shell('nc -z localhost 9092; ! nc -z -w 1 localhost 9; pgrep -f kafka; touch /opt/kafka/{config,logs}/x ~/x');
  const refused = await podman.attempt('exec', id, 'kafka-run-class.sh', 'kafka.tools.Other');
  assert.match(`${refused.code} ${refused.stderr}`, /^1 This image has no JVM to run kafka.tools.Other/);
  // The container may end before the script has returned.
  await podman.attempt('exec', id, 'kafka-server-stop.sh');
  assert.equal(await podman.run('wait', id), '0');
}

/** With Kafka's default, the cleaner's map would grow to 100 MB for these keys. */
async function compactManyKeys(podman: Podman, id: string): Promise<void> {
  const keys = 900_000;
  const tool = (name: string, args: string): Promise<string> =>
    podman.run('run', '--rm', '--network', `container:${id}`, IMAGE, name, ...SERVER, ...args.split(' '));
  const produce = async (input: string): Promise<string> =>
    outputOf(await podman.onHost('kcat', '-b localhost:9092 -P -t keys -K :'.split(' '), { input }));
  await produce(Array.from({ length: keys }, (_, key) => `${key}:v\n`).join(''));
  await tool(
    'kafka-configs.sh',
    '--alter --topic keys --add-config cleanup.policy=compact,segment.ms=1,min.cleanable.dirty.ratio=0',
  );
  await eventually(async () => {
    // A new record closes the segment.
    await produce('0:again\n');
    const checkpoint = await podman.run('exec', id, 'cat', '/tmp/kraft-combined-logs/cleaner-offset-checkpoint');
    assert.ok(Number(/^keys 0 (\d+)/m.exec(checkpoint)?.[1]) >= keys);
  });
}

async function fitsLimit(t: TestContext, podman: Podman): Promise<void> {
  const id = await startNode(
    t,
    podman,
    '--memory',
    '192m',
    '--memory-swap',
    '192m',
    ...METRICS,
    IMAGE,
    ...EAGER_CLEANER,
  );
  assert.ok((await heapLimitMiB(podman, id)) < 120);

  const load = (options: string): Promise<string> =>
    podman.run('run', '--rm', '--network', `container:${id}`, IMAGE, 'skarab', 'load', ...options.split(' '));
  // The requests in flight exceed the limit.
  await load('--size 1000000 --connections 32 --window 8 --requests 300 --seconds 200');
  await load('--size 3300 --connections 32 --window 32 --requests 5000 --seconds 200');
  await compactManyKeys(podman, id);
  assert.equal(await podman.stop(id), 0);
}

/** A machine has only one version of cgroups, so the container gets the files of the second. */
async function readsCgroupV2(t: TestContext, podman: Podman): Promise<void> {
  const script = `mount() { busybox mount "$@"; }; mount -t tmpfs tmpfs /sys/fs/cgroup; cd /sys/fs/cgroup
    echo ${200 * MIB} >memory.max; echo max >memory.high; echo 0::/ >own; mount --bind own /proc/1/cgroup; exec skarab container`;
  const mayMount = '--user root --cap-add SYS_ADMIN --security-opt apparmor=unconfined'.split(' ');
  const id = await startNode(t, podman, ...mayMount, ...METRICS, IMAGE, 'sh', '-ec', script);
  const limit = await heapLimitMiB(podman, id);
  assert.ok(limit >= 100 && limit < 120, `${limit} MiB`);
}

async function runsTwoNodes(t: TestContext, podman: Podman): Promise<void> {
  const options = '--env SKARAB_NODES=2 --env SKARAB_METRICS_ADDR=:9404 --publish 9102:9102 --memory 400m'.split(' ');
  const id = await startNode(t, podman, ...RESTRICTED, ...options, IMAGE);
  await podman.untilLogged(id, /All 2 nodes of this host have started/);
  const client = new HostClient(podman, 'localhost:9102');
  await client.untilBrokers(2);
  await client.assertRoundTrip();
  assert.ok((await heapLimitMiB(podman, id)) < 120);
  assert.equal(await podman.stop(id), 0);
  await podman.run('start', id);
  assert.equal(await eventually(() => client.first('greetings')), 'hello');
}

test('the images', async (t) => {
  const podman = await startPodman(t);
  if (podman === undefined) return;
  await podman.run('load', '--quiet', '--input', await builtImage('minimal'));
  for (const [variant, image] of Object.entries(IMAGE_NAMES)) {
    await t.test(`${variant}: serves with a read-only root, stops cleanly on SIGTERM, and keeps its records`, (sub) =>
      runsRestricted(sub, podman, image),
    );
  }
  await t.test("has Kafka's scripts and the commands of health checks", (sub) => hasScripts(sub, podman));
  await t.test('stays within a limit of 192 MiB under load and during compaction', (sub) => fitsLimit(sub, podman));
  await t.test('takes its memory limit from cgroup v2', (sub) => readsCgroupV2(sub, podman));
  await t.test('runs two nodes that share its memory and its volume', (sub) => runsTwoNodes(sub, podman));
  await runStrimziTests(t, podman);
});
