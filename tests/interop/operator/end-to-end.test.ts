/**
 * A short end-to-end scenario of a cluster under the operator, on three Kubernetes nodes and under load. The long ones
 * are in tests/long.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OperatedCluster } from '../../harness/kubernetes/operated-cluster.ts';

test('the operator on Kubernetes', { timeout: 1_700_000 }, async (t) => {
  const cluster = await OperatedCluster.start(t);
  if (cluster === undefined) return;
  const { kubernetes } = cluster;
  const uids = () => cluster.pods('.metadata.uid');
  const replicasOfOrders = async () =>
    (await cluster.tool('topics', '--describe --topic orders')).match(/Replicas: \S+/g)!.join();

  await t.test('a Kafka and a pool become three ready pods, which have no RBAC permissions', async () => {
    await Promise.all([cluster.applyKafka(), cluster.applyPool('nodes', 3, ['controller', 'broker'])]);
    await cluster.untilReady();
    assert.deepEqual(await cluster.pods('.metadata.name'), ['shop-nodes-0', 'shop-nodes-1', 'shop-nodes-2']);
    await cluster.logIn();
    await cluster.tool('topics', '--create --topic orders --partitions 8');
    const canRead = async (account: string, ...where: readonly string[]) => {
      const as = `--as=system:serviceaccount:${kubernetes.namespace}:${account}`;
      return (await kubernetes.attempt(['kubectl', 'auth', 'can-i', 'get', 'secrets', as, ...where])).stdout.trim();
    };
    const answers = [
      canRead('shop-kafka'),
      canRead('skarab-operator'),
      canRead('skarab-operator', '--namespace=default'),
    ];
    assert.deepEqual(await Promise.all(answers), ['no', 'yes', 'no']);
  });

  const readySince = () => cluster.read('kafka/shop', '.status.conditions[?(@.type=="Ready")].lastTransitionTime');
  const firstReady = await readySince();
  const { failures, pauseMs } = await cluster.underLoad(async () => {
    await t.test('a new configuration and new keys of both CAs restart no pod, and fail no client', async () => {
      const before = await uids();
      const oldCaCert = await cluster.secret('shop-cluster-ca-cert', 'ca.crt');
      await cluster.change({ config: { 'log.retention.ms': 86_400_000 } });
      await kubernetes.kubectl(
        'annotate',
        'secret',
        'shop-cluster-ca',
        'shop-clients-ca',
        'strimzi.io/force-replace=true',
      );
      await cluster.untilReady(
        async () => !(await cluster.secret('shop-cluster-ca-cert', 'ca.crt')).includes(oldCaCert),
      );
      // This client has its old certificate, and only trusts the old CA.
      assert.match(await cluster.tool('configs', '--describe --broker-defaults'), /log\.retention\.ms=86400000/);
      assert.deepEqual(await uids(), before);
      assert.deepEqual(await cluster.pods('.status.containerStatuses[0].restartCount'), ['0', '0', '0']);
    });

    await t.test(
      'a pod is restarted, and a new node gets a vote and replicas, although the operator is replaced',
      async () => {
        const [before] = await uids();
        await kubernetes.kubectl('annotate', 'pod/shop-nodes-0', 'strimzi.io/manual-rolling-update=true');
        await kubernetes.untilNo(async () =>
          (await uids()).includes(before!) ? 'the pod has not restarted' : undefined,
        );
        await kubernetes.kubectl('delete', 'pods', '--selector=app.kubernetes.io/name=skarab-operator', '--wait=false');
        await kubernetes.kubectl('scale', 'kafkanodepool/nodes', '--replicas=4');
        await cluster.untilReady(async () => (await uids()).length === 4);
        await cluster.untilReady(async () => (await replicasOfOrders()).includes('3'));
        assert.match(await cluster.tool('metadata-quorum', 'describe --status'), /CurrentVoters:.*"id": 3/);
      },
    );

    await t.test('a node leaves after its replicas and its vote, and is unregistered', async () => {
      await kubernetes.kubectl('scale', 'kafkanodepool/nodes', '--replicas=3');
      await cluster.untilReady(
        async () => (await cluster.read('kafkanodepool/nodes', '.status.nodeIds')) === '[0,1,2]',
      );
      assert.doesNotMatch(await replicasOfOrders(), /3/);
      assert.doesNotMatch(await cluster.tool('metadata-quorum', 'describe --status'), /CurrentVoters:.*"id": 3/);
      assert.equal((await uids()).length, 3);
    });
  });

  await t.test('the Kafka has been Ready all the time', async () => {
    assert.equal(await readySince(), firstReady, await kubernetes.kubectl('events', '--for=kafka/shop'));
  });

  await t.test('no write has failed, and every acknowledged record is there', async () => {
    t.diagnostic(`longest pause of writes: ${pauseMs} ms`);
    assert.deepEqual(failures, []);
    await cluster.checkRecords();
  });
});
