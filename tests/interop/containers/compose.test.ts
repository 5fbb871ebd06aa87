/**
 * Our Compose file, public ones, and Testcontainers: the ways in which people start the image without naming its
 * options.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { PROGRAM } from '../../../tools/pack/published.ts';
import { manifestOf, root } from '../../../tools/pack/workspaces.ts';
import { outputOf, type Podman } from '../../harness/containers/podman.ts';
import { eventually } from '../../harness/eventually.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty } from '../harness.ts';
import { HostClient, IMAGE, openProject, startPodman } from './harness.ts';
import { runPublicFiles, USUAL_FILES } from './public-files.ts';

const OURS = join(root, 'deploy/compose');
/** A package with a definition is a command of skarab. */
const SERVICES = globSync('*/src/definition.ts', { cwd: join(root, 'packages/services') }).map(
  (path) => path.split('/')[0],
);

async function runOurFile(t: TestContext, podman: Podman): Promise<void> {
  const project = await openProject(t, podman, OURS, { SKARAB_IMAGE: IMAGE });
  if (project === undefined) return;
  await project.compose('up', '--wait');
  const running = (await project.compose('ps', '--services', '--status', 'running')).split('\n');
  assert.deepEqual(running.sort(), ['kafka-1', 'kafka-2', 'kafka-3', ...SERVICES].sort());
  const client = new HostClient(podman, 'localhost:19092');
  await client.untilBrokers(3);
  await client.assertRoundTrip('orders');
  assert.match(await client.metadata(), /"orders" with 1 partitions:\n.* replicas: \d,\d,\d/);

  const curl = async (url: string, ...options: string[]): Promise<string> =>
    outputOf(await podman.onHost('curl', ['--silent', '--fail-with-body', '--noproxy', '*', ...options, url]));
  const post = (url: string, type: string, body: object): Promise<string> =>
    curl(url, '--header', `Content-Type: ${type}`, '--data', JSON.stringify(body));
  assert.match(await curl('http://127.0.0.1:9090/kafkacruisecontrol/state?json=true'), /ExecutorState/);

  // The gateway registers the schema of the record.
  const record = { value_schema: '"string"', records: [{ value: 'hello' }] };
  await post('http://127.0.0.1:8082/topics/orders', 'application/vnd.kafka.avro.v2+json', record);
  assert.equal(await curl('http://127.0.0.1:8081/subjects'), '["orders-value"]');
  assert.match(await curl('http://127.0.0.1:9021/api/clusters/kafka/subjects'), /"orders-value"/);

  const config = {
    'connector.class': 'MirrorSourceConnector',
    'source.cluster.alias': 'copy',
    'source.cluster.bootstrap.servers': 'kafka-1:9092',
    'target.cluster.bootstrap.servers': 'kafka-1:9092',
    topics: 'orders',
  };
  await post('http://127.0.0.1:8083/connectors', 'application/json', { name: 'copy', config });
  await eventually(async () => assert.match(await client.metadata(), /"copy\.orders"/));
}

async function runTestcontainers(t: TestContext, podman: Podman): Promise<void> {
  const [jvm, software] = [await requireKafkaJvm(t), await requireThirdParty(t, 'testcontainers')];
  if (jvm === undefined || software === undefined) return;
  const java = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${software.testcontainers}:${jvm.classpath}`];
  // Its helper and its checks need images from a registry.
  const env = { TESTCONTAINERS_RYUK_DISABLED: 'true', TESTCONTAINERS_CHECKS_DISABLE: 'true' };
  const program = join(import.meta.dirname, 'WithTestcontainers.java');
  assert.match(
    outputOf(await podman.onHost(jvm.java, [...java, program, IMAGE], { env })),
    /appended at greetings-0@0/,
  );
}

test('our Compose file names the image of this version', () => {
  const { version } = manifestOf(PROGRAM);
  assert.ok(readFileSync(join(OURS, 'compose.yaml'), 'utf8').includes(`localhost/skarab:${version}}`));
});

test('the default image', async (t) => {
  const podman = await startPodman(t);
  if (podman === undefined) return;
  await t.test('runs three brokers and every service from our Compose file', (sub) => runOurFile(sub, podman));
  await t.test('is started by Testcontainers in place of apache/kafka', (sub) => runTestcontainers(sub, podman));
  await runPublicFiles(t, podman, USUAL_FILES);
});
