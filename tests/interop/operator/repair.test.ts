/** What needs a real API server and real volumes: drift among server-side defaults, two API versions, and recovery. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KAFKA_SPEC, OperatedCluster } from '../../harness/kubernetes/operated-cluster.ts';

const PVC = 'data-shop-nodes-0';
const PAUSE = 'strimzi.io/pause-reconciliation';
const CA_SECRETS = ['cluster-ca', 'cluster-ca-cert', 'clients-ca', 'clients-ca-cert'].map(
  (name) => `secret/shop-${name}`,
);

test('the operator repairs and recovers a cluster', { timeout: 1_700_000 }, async (t) => {
  const cluster = await OperatedCluster.start(t, 1);
  if (cluster === undefined) return;
  const { kubernetes } = cluster;
  const get = async (object: string) => JSON.parse(await kubernetes.kubectl('get', object, '--output=json'));
  const patch = (object: string, change: object) =>
    kubernetes.kubectl('patch', object, '--type=merge', `--patch=${JSON.stringify(change)}`);
  const untilSays = (object: string, pattern: RegExp) =>
    kubernetes.untilNo(async () => {
      const conditions = await cluster.read(object, '.status.conditions');
      return pattern.test(conditions) ? undefined : conditions;
    });
  const create = async (): Promise<void> => {
    await cluster.applyPool('nodes', 1, ['controller', 'broker']);
    await cluster.applyKafka({
      kafka: { ...KAFKA_SPEC.kafka, config: { 'log.retention.hours': 8760, 'offsets.topic.replication.factor': 1 } },
    });
    await cluster.untilReady();
  };

  await create();
  await cluster.logIn();
  await cluster.tool('topics', '--create --topic orders');
  await cluster.underLoad(async () => {});
  const { spec: pvcSpec } = await get(`pvc/${PVC}`);
  const volume = `pv/${pvcSpec.volumeName}`;
  const recreatePvc = async (): Promise<void> => {
    await kubernetes.kubectl('wait', '--for=delete', `pvc/${PVC}`, '--timeout=600s');
    await kubernetes.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: PVC }, spec: pvcSpec });
    await patch(volume, { spec: { claimRef: null } });
  };

  await t.test('edited objects are repaired, and the defaults of the API server cause no writes', async () => {
    const edits = {
      'networkpolicy/shop-network-policy-kafka': { ingress: [{}] },
      'service/shop-kafka-bootstrap': { type: 'NodePort', selector: { extra: 'label' } },
      'service/shop-kafka-brokers': { publishNotReadyAddresses: false },
    };
    const names = Object.keys(edits);
    for (const [name, spec] of Object.entries(edits)) {
      const before = await cluster.read(name, '.spec');
      await patch(name, { spec });
      await kubernetes.untilNo(async () =>
        (await cluster.read(name, '.spec')) === before ? undefined : `${name} is edited`,
      );
    }

    // Each change takes a whole reconciliation, which would report an object that it cannot bring up to date.
    await cluster.change({ quotas: { type: 'kafka' } });
    await cluster.untilReady();
    const versions = () => Promise.all(names.map((name) => cluster.read(name, '.metadata.resourceVersion')));
    const before = await versions();
    await cluster.change({ quotas: null });
    await cluster.untilReady();
    assert.deepEqual(await versions(), before);
  });

  await t.test('a field that only v1beta2 shows is rejected', async (t) => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const value = { name: 'v1beta2', served: true, storage: false, schema, subresources: { status: {} } };
    const change = (plural: string, ...operations: object[]) =>
      kubernetes.kubectl(
        'patch',
        `crd/${plural}.kafka.strimzi.io`,
        '--type=json',
        `--patch=${JSON.stringify(operations)}`,
      );
    const storeIn = (index: number) =>
      change(
        'kafkatopics',
        ...[0, 1].map((one) => ({ op: 'replace', path: `/spec/versions/${one}/storage`, value: one === index })),
      );

    // As with the CRDs of Strimzi 0.49 to 0.51, objects are stored as v1beta2.
    for (const plural of ['kafkas', 'kafkatopics'])
      await change(plural, { op: 'add', path: '/spec/versions/1', value });
    await storeIn(1);
    t.after(async () => {
      await kubernetes.kubectl('delete', 'kafkatopics', '--all');
      await storeIn(0);
      await kubernetes.kubectl(
        'patch',
        'crd/kafkatopics.kafka.strimzi.io',
        '--subresource=status',
        '--type=merge',
        '--patch={"status":{"storedVersions":["v1"]}}',
      );
      for (const plural of ['kafkas', 'kafkatopics']) await change(plural, { op: 'remove', path: '/spec/versions/1' });
    });
    await kubernetes.kubectl('delete', 'pods', '--selector=app.kubernetes.io/name=skarab-operator');

    const metadata = { name: 'old', labels: { 'strimzi.io/cluster': 'shop' } };
    await kubernetes.apply({
      apiVersion: 'kafka.strimzi.io/v1beta2',
      kind: 'KafkaTopic',
      metadata,
      spec: { hidden: true },
    });
    await untilSays('kafkatopic/old', /fields of v1beta2.*spec\.hidden/);
    assert.equal(await cluster.read('kafkatopics.v1beta2.kafka.strimzi.io/old', '.spec.hidden'), 'true');
  });

  await t.test('a pruned PVC stays, and its volume is saved as the manual says', async () => {
    await kubernetes.kubectl('delete', `pvc/${PVC}`, '--wait=false');
    await untilSays('kafka/shop', /VolumeMarkedForDeletion/);
    await kubernetes.untilNo(async () =>
      (await cluster.read('pdb/shop-kafka', '.status.disruptionsAllowed')) === '0' ? undefined : 'the budget is open',
    );
    assert.match(await cluster.evict('shop-nodes-0'), /disruption budget/);

    await patch(volume, { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    await kubernetes.kubectl('annotate', 'kafka/shop', `${PAUSE}=true`);
    await untilSays('kafka/shop', /ReconciliationPaused/);
    await kubernetes.kubectl('delete', 'pod/shop-nodes-0');
    await recreatePvc();
    await kubernetes.kubectl('annotate', 'kafka/shop', `${PAUSE}-`);
    await cluster.untilReady();
    await cluster.checkRecords();
  });

  await t.test(
    'the cluster returns from its volume and the Secrets of its CAs, without being told its ID',
    async () => {
      const clusterId = await cluster.read('kafka/shop', '.status.clusterId');
      const secrets = await Promise.all(CA_SECRETS.map(get));
      await kubernetes.kubectl('delete', 'kafka/shop', 'kafkanodepool/nodes', `pvc/${PVC}`);
      await kubernetes.kubectl('wait', '--for=delete', ...CA_SECRETS, 'configmap/shop-kafka-state', '--timeout=600s');

      await recreatePvc();
      for (const {
        metadata: { name, labels },
        data,
      } of secrets)
        await kubernetes.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, labels }, data });
      await create();
      assert.equal(await cluster.read('kafka/shop', '.status.clusterId'), clusterId);
      await cluster.checkRecords();
    },
  );
});
