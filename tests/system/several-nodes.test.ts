/**
 * Three hosts with two nodes each, as real processes: hosts, nodes and launchers are killed while a producer sends with
 * acks=all.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { eventually, until } from '../harness/eventually.ts';
import { runProgram, writeProperties } from '../harness/kafka-jvm/jvm.ts';
import { needsLinux } from '../harness/platforms.ts';
import { freePorts } from '../harness/ports.ts';
import { committedOutput } from '../harness/streams/committed-output.ts';
import { scratchDirectory } from '../interop/harness.ts';

const SKARAB = join(import.meta.dirname, '../../bin/skarab');
const PARTITIONS = 6;

/** The first process of a container may never collect a dead orphan. */
function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

/** Starts a launcher in its own process group, and resolves once all its nodes serve. */
async function startHost(t: TestContext, args: readonly string[]) {
  const child = spawn(SKARAB, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const pid = child.pid!;
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  t.signal.addEventListener('abort', kill);
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (log += chunk));
  const ended = once(child, 'close').then(([code]) => code as number | null);
  await until(() => log.includes('All 2 nodes of this host have started') || child.exitCode !== null);
  assert.equal(child.exitCode, null, log);
  const nodePids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').map(Number);
  return { pid, nodePids, ended, log: () => log };
}

/** Returns the command line and the address of each host. */
async function planHosts(directory: string) {
  const controllerPorts = await freePorts(3);

  const plan = async (controllerPort: number, index: number) => {
    const id = index + 1;
    const [port, secondPort] = (await freePorts(2)).sort((a, b) => a - b) as [number, number];
    const file = join(directory, `${id}.properties`);
    await writeProperties(file, {
      'node.id': String(id),
      'process.roles': 'broker,controller',
      'controller.quorum.voters': controllerPorts.map((one, at) => `${at + 1}@127.0.0.1:${one}`).join(','),
      'controller.listener.names': 'CONTROLLER',
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'log.dirs': join(directory, String(id)),
      'min.insync.replicas': '2',
    });
    const options = `--nodes 2 --port-step ${secondPort - port} --cluster-id 5L6g3nShT-eMCtK--X86sw --log-format kafka`;
    return { args: ['broker', '--config', file, ...options.split(' ')], address: `127.0.0.1:${port}` };
  };

  return Promise.all(controllerPorts.map(plan));
}

const options = needsLinux;

test('killing a whole host loses no acknowledged record, and the nodes of a host end together', options, async (t) => {
  const running = new Set<Awaited<ReturnType<typeof startHost>>>();
  // Hooks run in order, and the nodes must be gone before their directory is.
  t.after(async () => {
    for (const { pid } of running) if (isRunning(pid)) process.kill(-pid, 'SIGKILL');
    await Promise.all([...running].map(({ ended }) => ended));
  });

  const directory = await scratchDirectory(t);
  // All hosts have the name of this machine, and so one rack.
  const plans = await planHosts(directory);

  const start = async (index: number) => {
    const host = await startHost(t, plans[index]!.args);
    running.add(host);
    return host;
  };

  const hosts = await Promise.all([start(0), start(1), start(2)]);
  const kafka = new Kafka({ bootstrapServers: plans.map(({ address }) => address).join(',') });
  const acknowledged: string[] = [];

  {
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    await admin.createTopics({ name: 'numbers', partitions: PARTITIONS, replicationFactor: 3 });
    /** A broker may not know the topic yet. */
    const partitions = () => eventually(async () => (await admin.describeTopics('numbers')).partitions);
    for (const { replicas } of await partitions())
      assert.deepEqual(replicas.map((id) => id % 10_000).sort(), [1, 2, 3]);

    let isLoading = true;
    t.after(() => {
      isLoading = false;
    });

    const send = async (partition: number): Promise<void> => {
      for (let number = 0; isLoading; number++) {
        const key = `${partition}-${number}`;
        await producer.send({ topic: 'numbers', partition, key, value: key });
        acknowledged.push(key);
      }
    };
    const load = Promise.all(Array.from({ length: PARTITIONS }, (_, partition) => send(partition)));

    /** Waits until every partition has acknowledged more records. */
    const progress = async (): Promise<void> => {
      const from = acknowledged.length;
      const counts = () => [...Map.groupBy(acknowledged.slice(from), (key) => key[0]).values()];
      await Promise.race([
        load,
        until(() => !isLoading || counts().filter(({ length }) => length > 10).length === PARTITIONS),
      ]);
    };

    await progress();
    const victim = (await admin.describeMetadataQuorum()).leaderId - 1;
    process.kill(-hosts[victim]!.pid, 'SIGKILL');
    await hosts[victim]!.ended;
    await progress();
    hosts[victim] = await start(victim);
    await until(async () => (await partitions()).every(({ inSyncReplicas }) => inSyncReplicas.length === 3));
    await progress();
    isLoading = false;
    await load;
  }

  const stored = (await committedOutput(kafka, 'numbers', text)).map(([key]) => key);
  assert.deepEqual(stored.sort(), acknowledged.sort());

  await t.test('SIGTERM to every process stops the broker cleanly, and then the voter', async () => {
    process.kill(-hosts[0].pid, 'SIGTERM');
    assert.equal(await hosts[0].ended, 0, hosts[0].log());
    assert.match(hosts[0].log(), /Kafka Server stopped localNode=10001 .*due to signal SIGTERM localNode=1 /s);
    for (const path of ['1', '1/nodes/10001']) assert.ok(existsSync(join(directory, path, '.kafka_cleanshutdown')));
  });
  await t.test('a host does not start without a node that has partitions', async () => {
    const { code, stderr } = await runProgram(SKARAB, [...plans[0]!.args, '--nodes', '1'], {});
    assert.match(`${code} ${stderr}`, /^1 .*node 10001 has partitions/);
  });

  await t.test('the death of a node ends its host with exit code 1', async () => {
    process.kill(hosts[1].nodePids[1]!, 'SIGKILL');
    assert.equal(await hosts[1].ended, 1);
    assert.match(hosts[1].log(), /ERROR node 10002 has ended \(SIGKILL\)/);
  });
  await t.test('no node outlives a killed launcher', async () => {
    process.kill(hosts[2].pid, 'SIGKILL');
    await until(() => !hosts[2].nodePids.some(isRunning));
  });
});
