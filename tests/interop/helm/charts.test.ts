/** What Helm makes of the charts, without a cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseProperties } from '@skarab/config';
import { buildCharts } from '../../../tools/release/charts/charts.ts';
import { withKubernetesTools } from '../../harness/kubernetes/kubernetes.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';

/** A chart, its values, and what the error must say. */
const REFUSED: readonly (readonly [string, object, RegExp])[] = [
  ['skarab', { replica: 3 }, /'replica' not allowed/],
  ['skarab', { replicas: 'three' }, /\/replicas': got string/],
  ['skarab', { replicas: 1 }, /replicas \(1\) must be at least controllers \(3\)/],
  ['skarab', { controllers: 2 }, /\/controllers/],
  ['skarab', { storage: { size: '10 GB' } }, /\/storage\/size/],
  ['skarab', { resources: { limit: { memory: '1Gi' } } }, /\/resources.*'limit' not allowed/],
  ['skarab', { image: { pullPolicy: 'always' } }, /\/image\/pullPolicy/],
  ['skarab', { clusterId: 'mine' }, /\/clusterId/],
  ['skarab', { config: { 'log.retention.hour': 1 } }, /'log\.retention\.hour' not allowed/],
  ['skarab', { config: { 'log.retention.hours': '1d' } }, /\/config\/log\.retention\.hours/],
  ['skarab', { config: { 'log.retention.ms': 2 ** 63 } }, /\/config\/log\.retention\.ms': maximum/],
  ['skarab', { config: { 'num.partitions': 0 } }, /\/config\/num\.partitions': minimum/],
  ['skarab', { config: { 'compression.type': 'brotli' } }, /\/config\/compression\.type/],
  ['skarab', { config: { 'auto.create.topics.enable': 'no' } }, /\/config\/auto\.create\.topics\.enable/],
  ['skarab', { config: { 'min.insync.replicas': 4 } }, /config\.min\.insync\.replicas \(4\) must be at most replicas/],
  ['skarab', { config: { 'log.dirs': '/data' } }, /config\.log\.dirs is set by the chart; use the value storage/],
  ['skarab-gateway', { bootstrapServers: 'kafka' }, /\/bootstrapServers/],
  ['skarab-gateway', { config: { 'max.consumer.instances': -1 } }, /\/config\/max\.consumer\.instances': minimum/],
  ['skarab-gateway', { config: { 'bootstrap.servers': 'a:1' } }, /use the value bootstrapServers/],
  ['skarab-schema-registry', { config: { 'schema.compatibility.level': 'back' } }, /schema\.compatibility\.level/],
  ['skarab-connect', { service: { type: 'LoadBalancer' } }, /would expose an API without authentication/],
  ['skarab-console', {}, /set login\.method in config/],
  ['skarab-connect', { config: { 'task.restart.enable': 'yes' } }, /\/config\/task\.restart\.enable/],
  ['skarab-connect', { config: { group: { id: 'a' } } }, /\/config\/group': got object/],
];

test('Helm and the charts', async (t) => {
  const software = await requireThirdParty(t, 'kubernetes');
  if (software === undefined) return;
  const run = withKubernetesTools(software.kubernetes);
  const charts = await buildCharts(await scratchDirectory(t));
  const render = (chart: string, values: object) =>
    run(['helm', 'template', chart, charts.get(chart)!, '--values=-'], JSON.stringify(values));

  await t.test('the strict lint finds nothing', async () => {
    const { code, stdout } = await run(['helm', 'lint', '--strict', ...charts.values()]);
    assert.equal(code, 0, stdout);
  });

  await t.test('a wrong value is refused by its name', async () => {
    for (const [chart, values, error] of REFUSED) {
      const { code, stderr } = await render(chart, values);
      assert.match(stderr, error, JSON.stringify(values));
      assert.equal(code, 1);
    }
  });

  await t.test('each chart is closed to other pods by default, and an empty list of peers admits nobody', async () => {
    for (const chart of charts.keys().filter((name) => !name.endsWith('-crds'))) {
      const config = chart === 'skarab-console' ? { config: { 'allow.anonymous': true } } : {};
      const closed = chart === 'skarab-operator' ? {} : { networkPolicy: { clients: [] } };
      for (const values of [config, { ...config, ...closed }]) {
        const { stdout, stderr } = await render(chart, values);
        const policy = /^kind: NetworkPolicy.*?(?=^---)/ms.exec(`${stdout}---`)?.[0] ?? assert.fail(chart + stderr);
        const rules = policy.split('ingress:')[1]!.match(/^ *- .*/gm)!;
        assert.equal(rules.length, 'networkPolicy' in values || chart === 'skarab-operator' ? 1 : 2, policy);
        for (const rule of rules) assert.match(rule, /- from: \[\{"podSelector":\{"matchLabels":\{"/);
      }
    }
  });

  await t.test('a release whose name no Service can have is refused', async () => {
    const { stderr } = await run(['helm', 'template', '4.3', charts.get('skarab')!]);
    assert.match(stderr, /4\.3-skarab cannot be the name of a Service; set fullnameOverride/);
  });

  await t.test('no property changes on its way to the node', async () => {
    const config = {
      'log.retention.bytes': 1_000_000_000_000,
      'log.retention.ms': '9223372036854775807',
      'log.cleaner.min.cleanable.ratio': 0.25,
      'auto.create.topics.enable': false,
      'default.replication.factor': 2,
      'num.partitions': ['$', '{env:PARTITIONS}'].join(''),
      'super.users': 'User:CN=Zoë\\, Inc;User:b',
      'listener.name.client.ssl.truststore.certificates': '-----BEGIN\nAB==\n-----END\n',
    };
    const { stdout, stderr } = await render('skarab', { config, replicas: 4 });
    const file = /skarab-3\.properties: (\S+)/.exec(stdout)?.[1] ?? assert.fail(stderr);
    const properties = parseProperties(Buffer.from(file, 'base64').toString());
    for (const [name, value] of Object.entries(config)) assert.equal(properties.get(name), String(value));
    assert.deepEqual([properties.get('node.id'), properties.get('process.roles')], ['3', 'broker']);
  });

  await t.test("connectors may read the mounts, except those that the worker's own settings name", async () => {
    const pathsOf = async (config: object): Promise<string | undefined> => {
      const { stdout, stderr } = await render('skarab-connect', {
        config: { 'ssl.keystore.location': '/mnt/secrets/db-tls/store.p12', ...config },
        env: [{ name: 'KAFKA_OPTS', value: '-Djava.security.auth.login.config=/mnt/secrets/login/jaas.conf' }],
        secrets: ['db', 'db-tls', 'login'],
        volumeMounts: ['/mnt/external/', '/var/run/token'].map((mountPath) => ({ name: 'any', mountPath })),
      });
      const file = /service\.properties: (\S+)/.exec(stdout)?.[1] ?? assert.fail(stderr);
      return parseProperties(Buffer.from(file, 'base64').toString()).get('connector.allowed.paths');
    };
    assert.equal(await pathsOf({}), '/mnt/secrets/db,/mnt/external');
    assert.equal(await pathsOf({ 'connector.allowed.paths': '/data' }), '/data');
  });

  await t.test(
    "the operator's permissions end at its namespaces, and include none over roles or definitions",
    async () => {
      const { stdout } = await render('skarab-operator', { watchNamespaces: ['shop'], readNodes: false });
      assert.doesNotMatch(stdout, /kind: ClusterRole|^rules: .*(\*|rolebindings|customresourcedefinitions)/m);
      assert.match(stdout, /kind: Role\nmetadata: .*"namespace":"shop"/);
    },
  );

  await t.test('the operator and its CRDs render the same whatever is installed', async () => {
    for (const chart of ['skarab-operator', 'skarab-operator-crds']) {
      const template = async (...args: string[]) =>
        (await run(['helm', 'template', charts.get(chart)!, ...args])).stdout;
      const rendered = await template('--include-crds');
      assert.equal(await template('--api-versions=kafka.strimzi.io/v1/Kafka,skarab.io/v1/KafkaGateway'), rendered);
      assert.equal(rendered.includes('CustomResourceDefinition'), chart.endsWith('-crds'));
    }
  });

  await t.test("no tool prunes a CRD, and Strimzi's can be left out", async () => {
    const crdsOf = async (values: object) =>
      (await render('skarab-operator-crds', values)).stdout.match(/^\{.*/gm)!.map((json) => JSON.parse(json).metadata);
    const all = await crdsOf({});
    assert.equal(all.length, 11);
    for (const { annotations } of all) assert.match(JSON.stringify(annotations), /Prune=false.*"keep".*"disabled"/);
    assert.deepEqual(
      (await crdsOf({ strimzi: false })).map(({ name }) => name),
      ['kafkagateways.skarab.io', 'kafkaschemaregistries.skarab.io'],
    );
  });

  await t.test('the operator has a PodDisruptionBudget and can have a PodMonitor', async () => {
    const { stdout } = await render('skarab-operator', { metrics: { podMonitor: { enabled: true } } });
    assert.match(stdout, /kind: PodDisruptionBudget.*kind: PodMonitor.*\{"port":"http","scheme":"http"\}/s);
  });

  await t.test('a PodMonitor scrapes a service with the scheme that it has', async () => {
    const podMonitor = { enabled: true, endpoint: { interval: '5s' } };
    const { stdout } = await render('skarab-gateway', { https: true, metrics: { podMonitor } });
    assert.match(stdout, /kind: PodMonitor.*\{"interval":"5s","port":"http","scheme":"https"\}/s);
  });
});
