/**
 * `npm run bench -- --images`: size, time to the first acknowledged record, and memory of the executable, of the
 * default image, and of JVM Kafka in an image of the same kind. They take turns in one run.
 *
 * The program takes the option `--rounds` of the benchmark. It needs root and `npm run test:install`.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  connectWhenReady,
  describeResults,
  parseOptions,
  type Results,
  renderComparison,
  residentIn,
} from '@skarab/bench';
import { Progress } from '@skarab/command-line';
import { append, awaitLeaders, createTopic, pause, rawProduce, retry, singleLeader } from '@skarab/load';
import { produceApi } from '@skarab/protocol';
import { type Entry, sizeOf } from '../../../../tools/release/archive.ts';
import { unpackPackages } from '../../../../tools/release/image/debian.ts';
import { type Layer, OciLayout } from '../../../../tools/release/image/oci-layout.ts';
import { architectureOf, skarabImages } from '../../../../tools/release/image/skarab-image.ts';
import { targetNamed } from '../../../../tools/release/targets.ts';
import { exitOnSignals } from '../../../harness/cluster/exit-on-signals.ts';
import { DEBIAN_PACKAGES } from '../../../harness/containers/image.ts';
import { Podman } from '../../../harness/containers/podman.ts';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { freePorts } from '../../../harness/ports.ts';
import { builtExecutable, builtOnce } from '../../../harness/release.ts';
import { requireThirdParty } from '../../harness.ts';
import { IMAGE } from '../harness.ts';
import { JVM_IMAGE, jvmImage } from './jvm-image.ts';

const TIMEOUT_MS = 120_000;
const REST_MS = 5000;
/** Half a gigabyte. */
const LOAD = { size: 65_536, requests: 8000, connections: 4, window: 8, seconds: 120 };
const NO_MARKS = { onBegin: () => {}, onEnd: () => {} };

type Environment = Readonly<Record<string, string>>;

interface RunningNode extends AsyncDisposable {
  /** Returns the text of /proc/PID/status. */
  status(): Promise<string>;
}

function environmentOf(port: number, controllerPort: number): Environment {
  return {
    CLUSTER_ID: '5L6g3nShT-eMCtK--X86sw',
    KAFKA_NODE_ID: '1',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@127.0.0.1:${controllerPort}`,
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_LISTENERS: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs',
  };
}

const optionsOf = (env: Environment): string[] => Object.entries(env).flatMap((pair) => ['--env', pair.join('=')]);

/** Writes skarab.tar, jvm.tar and sizes.json. The layers are compressed as in a release. */
async function buildImages(directory: string): Promise<void> {
  using scratch = mkdtempDisposableSync(join(directory, 'scratch-'));
  const [target, layout] = [targetNamed(), new OciLayout(join(scratch.path, 'blobs'))];
  const architecture = architectureOf(target);
  const packages = unpackPackages(DEBIAN_PACKAGES, architecture, scratch.path);
  const unpackedBytes = new Map<Layer, number>();

  const addLayer = async (entries: readonly Entry[]): Promise<Layer> => {
    const layer = await layout.addLayer(entries, 6);
    unpackedBytes.set(
      layer,
      entries.reduce((sum, entry) => sum + sizeOf(entry), 0),
    );
    return layer;
  };

  const sizesOf = (layers: readonly Layer[]): Results => ({
    'MB compressed': layers.reduce((sum, { descriptor }) => sum + descriptor.size, 0) / 1e6,
    'MB unpacked': layers.reduce((sum, layer) => sum + unpackedBytes.get(layer)!, 0) / 1e6,
  });

  const nodeOptions = optionsOf(environmentOf(9092, 9093));
  const [{ default: ours }, theirs] = await Promise.all([
    skarabImages({ target, executable, packages, addLayer }),
    jvmImage({ jvm: jvm!, architecture, packages, layout, addLayer, scratch: scratch.path, nodeOptions }),
  ]);
  await layout.writeArchive(join(directory, 'skarab.tar'), IMAGE, layout.addImage(ours));
  await layout.writeArchive(join(directory, 'jvm.tar'), JVM_IMAGE, layout.addImage(theirs));

  const program = ours.layers.filter((layer) => unpackedBytes.get(layer) === statSync(executable).size);
  const sizes = { executable: sizesOf(program), image: sizesOf(ours.layers), 'JVM image': sizesOf(theirs.layers) };
  writeFileSync(join(directory, 'sizes.json'), JSON.stringify(sizes));
}

/** Like a new container, it has an empty temporary directory, and so no compiled code of an earlier start. */
async function startExecutable(env: Environment): Promise<RunningNode> {
  const scratch = mkdtempDisposableSync(join(tmpdir(), 'skarab-bench-'));
  const own = { KAFKA_LOG_DIRS: join(scratch.path, 'data'), TMPDIR: scratch.path };
  const child = spawn(executable, ['container'], { env: { ...env, ...own }, stdio: 'ignore' });
  const exited = once(child, 'exit');
  process.once('exit', () => child.kill('SIGKILL'));
  return {
    status: async () => readFileSync(`/proc/${child.pid}/status`, 'utf8'),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
      scratch.remove();
    },
  };
}

async function startContainer(image: string, env: Environment): Promise<RunningNode> {
  const id = await podman.run('run', '--detach', '--network', 'host', ...optionsOf(env), image);
  return {
    status: () => podman.run('exec', id, 'cat', '/proc/1/status'),
    [Symbol.asyncDispose]: async () => void (await podman.run('rm', '--force', '--time', '0', '--volumes', id)),
  };
}

async function measure(start: (env: Environment) => Promise<RunningNode>): Promise<Results> {
  const [port, controllerPort] = (await freePorts(2)) as [number, number];
  const address = { host: '127.0.0.1', port };
  const startedAtMs = performance.now();
  await using node = await start(environmentOf(port, controllerPort));
  const client = await connectWhenReady(address, { timeoutMs: TIMEOUT_MS });
  await createTopic(client, 'first', 1);

  const topic = await awaitLeaders(client, 'first', 1);
  await retry('a first record', TIMEOUT_MS, 1, async () => (await append(client, topic, [0]))[0]);
  const firstRecordMs = performance.now() - startedAtMs;
  await pause(REST_MS);

  const atRest = residentIn(await node.status())!;
  const version = client.versionOf(produceApi);
  await rawProduce({ ...LOAD, leaders: singleLeader(address, 1), topic, version }, -1, NO_MARKS);
  client.close();
  return {
    'ms to the first record': firstRecordMs,
    'MiB at rest': atRest.nowMiB,
    'MiB at the peak of a load': residentIn(await node.status())!.peakMiB,
  };
}

exitOnSignals();
const { runSize } = parseOptions(process.argv.slice(2), new Date());
const progress = new Progress(process.stderr);
const demand = { skip: (reason?: string) => assert.fail(reason) };
for (const what of ['podman', 'debian'] as const) await requireThirdParty(demand, what);
const jvm = await requireKafkaJvm(demand);
progress.print('building the executable and both images');
const executable = await builtExecutable();
const built = await builtOnce(`bench-images-${encodeURIComponent(jvm!.java)}`, buildImages);
const sizes = JSON.parse(readFileSync(join(built, 'sizes.json'), 'utf8')) as Record<string, Results>;
await using podman = await Podman.start([join(built, 'skarab.tar'), join(built, 'jvm.tar')], { sharesNetwork: true });

const systems = new Map([
  ['executable', startExecutable],
  ['image', (env: Environment) => startContainer(IMAGE, env)],
  ['JVM image', (env: Environment) => startContainer(JVM_IMAGE, env)],
]);
const runs = new Map([...systems.keys()].map((name) => [name, [] as Results[]]));
// Round 0 brings the files into the page cache, and does not count.
for (let round = 0; round <= runSize.lifecycleRounds; round++) {
  for (const [name, start] of systems) {
    const results = await measure(start);
    progress.print(`round ${round} ${name}: ${describeResults(results)}`);
    if (round > 0) runs.get(name)!.push({ ...sizes[name], ...results });
  }
}
console.log(
  renderComparison('images: from a command until a first record is acknowledged, with an empty log directory', runs),
);
