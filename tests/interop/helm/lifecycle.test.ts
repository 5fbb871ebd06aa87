/**
 * Installs, upgrades and uninstalls all charts on a real Kubernetes, while clients write to the cluster and to the
 * services.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Helm } from '../../harness/kubernetes/helm.ts';
import { Kubernetes } from '../../harness/kubernetes/kubernetes.ts';
import { isFullRun } from '../../harness/time-limits.ts';

const GATEWAY = 'http://skarab-gateway:8082';
const REGISTRY = 'http://skarab-schema-registry:8081';
const CONSOLE = 'http://skarab-console:9021';
const MIRROR = {
  'connector.class': 'MirrorSourceConnector',
  'source.cluster.alias': 'copy',
  'target.cluster.alias': 'here',
  'source.cluster.bootstrap.servers': 'skarab:9092',
  'target.cluster.bootstrap.servers': 'skarab:9092',
  topics: 'orders',
  'key.converter': 'ByteArrayConverter',
  'value.converter': 'ByteArrayConverter',
};

const post = (url: string, body: string): string =>
  `timeout 60 wget -q -O /dev/null --header content-type:application/json --post-data ${body} ${url}`;

/** Runs until the file /tmp/stop exists. Each client notes its acknowledged numbers in a file. */
const LOAD = `
  numbers() { for ((n = 0; ; n++)); do [ ! -e /tmp/stop ] || return 0; if $1 $n; then echo $n >>/tmp/$1; else echo $1 $n >>/tmp/failed; fi; sleep $2; done; }
  posts() { ${post(`${GATEWAY}/v1/topics/posts/records`, '$1')}; }
  schemas() { ${post(`${REGISTRY}/subjects/$1/versions`, `'{"schema":"\\"int\\""}'`)}; }
  touch /tmp/failed
  kafka-verifiable-producer.sh --bootstrap-server skarab:9092 --topic orders --throughput 20 --acks -1 >/tmp/orders & producer=$!
  numbers posts 0.2 & numbers schemas 1
  kill $producer; wait`;

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '');

test('the charts on Kubernetes', { timeout: 1_700_000 }, async (t) => {
  const kubernetes = await Kubernetes.start(t, isFullRun ? 3 : 1);
  if (kubernetes === undefined) return;

  const helm = await Helm.on(t, kubernetes);
  const lines = async (script: string): Promise<string[]> => linesOf(await kubernetes.shell(script));
  const pods = async (field: string, selector = 'app.kubernetes.io/name'): Promise<string[]> =>
    (await kubernetes.kubectl('get', 'pods', '-l', selector, `--output=jsonpath={.items[*].${field}}`)).split(' ');

  const untilStored = (expected: readonly string[], read: () => Promise<string[]>): Promise<void> =>
    kubernetes.untilNo(async () => {
      const missing = new Set(expected).difference(new Set(await read()));
      return missing.size === 0 ? undefined : `${missing.size} are missing: ${[...missing].slice(0, 5)}`;
    });

  const recordsOf = (topic: string) => () =>
    lines(
      `kafka-console-consumer.sh --bootstrap-server skarab-nodes:9092 --topic ${topic} --from-beginning --timeout-ms 3000 || true`,
    );
  const config = { 'offsets.topic.num.partitions': 3, 'num.partitions': 3 };
  let orders: string[] = [];

  await t.test('all are installed at once, and become ready', async () => {
    const applied = helm.chartNames.map((chart) => helm.apply(chart, chart === 'skarab' ? { config } : {}));
    await Promise.all([kubernetes.startClient(), ...applied]);
    await kubernetes.shell(`
      for topic in orders posts; do kafka-topics.sh --bootstrap-server skarab:9092 --create --topic $topic; done
      ${post('http://skarab-connect:8083/connectors', `'${JSON.stringify({ name: 'copy', config: MIRROR })}'`)}`);
  });

  await t.test('the console serves its page, and lists the topics of the cluster', async () => {
    assert.match(await kubernetes.shell(`wget -q -O- ${CONSOLE}/`), /<title>Skarab/);
    const topics = () => kubernetes.shell(`wget -q -O- ${CONSOLE}/api/clusters/kafka/topics || true`);
    await kubernetes.untilNo(async () => ((await topics()).includes('"orders"') ? undefined : 'no topic orders'));
  });

  await t.test('each pod has metrics where its annotations say', async () => {
    const ports = await pods('metadata.annotations.prometheus\\.io/port');
    const urls = (await pods('status.podIP')).map((address, index) => `http://${address}:${ports[index]}/metrics`);
    await kubernetes.shell(`for url in ${urls.join(' ')}; do wget -q -O- $url | grep -c '^# TYPE'; done`);
  });

  await t.test('an upgrade under load replaces every pod, and loses nothing that was acknowledged', async () => {
    const before = new Set(await pods('metadata.uid'));
    const load = kubernetes.shell(LOAD);
    const changed = (chart: string) =>
      chart === 'skarab'
        ? { config: { ...config, 'log.retention.hours': 24 } }
        : { config: { 'authentication.realm': 'new' } };

    await Promise.all(helm.chartNames.map((chart) => helm.apply(chart, changed(chart)))).finally(() =>
      kubernetes.shell('touch /tmp/stop').then(() => load),
    );
    await kubernetes.untilNo(async () => (await pods('metadata.uid')).find((uid) => before.has(uid)));
    const events = (await lines('cat /tmp/orders')).map((line) => JSON.parse(line));
    orders = events.filter(({ name }) => name === 'producer_send_success').map(({ value }) => value);

    const [posts, schemas, failed] = [
      await lines('cat /tmp/posts'),
      await lines('cat /tmp/schemas'),
      await lines('cat /tmp/failed'),
    ];
    t.diagnostic(
      `acknowledged: ${orders.length} orders, ${posts.length} posts, ${schemas.length} schemas; failed: ${failed}`,
    );
    assert.ok(orders.length > 0 && posts.length > 0 && schemas.length > 0);

    await untilStored(orders, recordsOf('copy.orders'));
    await untilStored(posts, recordsOf('posts'));
    await untilStored(schemas, async () => JSON.parse(await kubernetes.shell(`wget -q -O- ${REGISTRY}/subjects`)));
  });

  await t.test('a further broker restarts no pod, and changes that would break the cluster are refused', async () => {
    const nodes = () => pods('metadata.uid', 'app.kubernetes.io/name=skarab');
    const values = { config: { ...config, 'log.retention.hours': 24 } };
    const before = await nodes();
    await helm.apply('skarab', { ...values, replicas: 4 });
    assert.deepEqual((await nodes()).slice(0, 3), before);
    assert.match(await kubernetes.shell('kafka-broker-api-versions.sh --bootstrap-server skarab:9092'), /id: 3 /);
    const refusal = async (changes: object) => (await helm.attempt('skarab', { ...values, ...changes })).stderr;
    assert.match(await refusal({ replicas: 3 }), /move their partitions away first/);
    assert.match(await refusal({ replicas: 4, storage: { size: '20Gi' } }), /storage\.size cannot change/);
    assert.match(await refusal({ replicas: 5, controllers: 5 }), /controllers cannot change while the volumes exist/);
  });

  await t.test('the disruption budget refuses the eviction of a second broker', async () => {
    const allowed = ['get', 'pdb/skarab', '--output=jsonpath={.status.currentHealthy}'];
    await kubernetes.untilNo(async () => ((await kubernetes.kubectl(...allowed)) === '4' ? undefined : 'not healthy'));
    const evict = (name: string) => {
      const path = `/api/v1/namespaces/${kubernetes.namespace}/pods/${name}/eviction`;
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
      return kubernetes.attempt(['kubectl', 'create', '--raw', path, '--filename=-'], JSON.stringify(eviction));
    };
    assert.equal((await evict('skarab-3')).stderr, '');
    assert.match((await evict('skarab-2')).stderr, /disruption budget/);
  });

  await t.test('uninstalling leaves only the volumes, and the next installation has all records', async () => {
    await helm.uninstall(...helm.chartNames.filter((chart) => chart !== 'skarab'));
    await helm.uninstall('skarab');
    const kinds = 'all,secrets,serviceaccounts,poddisruptionbudgets,persistentvolumeclaims';
    const left = await kubernetes.kubectl('get', kinds, '--selector=app.kubernetes.io/name', '--output=name');
    assert.deepEqual(
      linesOf(left),
      [0, 1, 2, 3].map((id) => `persistentvolumeclaim/data-skarab-${id}`),
    );
    assert.match((await helm.attempt('skarab', { controllers: 1 })).stderr, /controllers cannot change while/);
    assert.equal((await helm.attempt('skarab', { config })).code, 0);
    await untilStored(orders, recordsOf('orders'));
  });
});
