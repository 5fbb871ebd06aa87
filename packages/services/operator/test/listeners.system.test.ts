import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { BrokerConfig } from '@skarab/config';
import { KAFKA } from '../src/core/cluster/resources.ts';
import { INGRESS, NETWORK_POLICY, ROUTE, SECRET, SERVICE, TLS_ROUTE } from '../src/core/kinds.ts';
import type { Kind } from '../src/core/objects.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { Pki } from '../src/host/pki.ts';
import { PLAIN, World } from './simulator/world.ts';

const listener = (name: string, port: number, type: string, configuration: object = {}) => ({
  name,
  port,
  type,
  tls: true,
  configuration,
});
const hosts = (name: string) => ({
  bootstrap: { host: `${name}.example` },
  hostTemplate: `{nodePodName}.${name}.example`,
});
const namesOf = (world: World, kind: Kind): string[] =>
  world.api
    .all(kind)
    .map(({ metadata }) => metadata.name)
    .sort();
const ONE = { replicas: 1 };

function allocateNodePorts({ api }: World): void {
  api.admit = (object) => {
    const spec = object['spec'] as { type?: string } | undefined;
    const ports = [{ nodePort: 30_000 + object.metadata.name.length }];
    return spec?.type === 'NodePort' ? { ...object, spec: { ...spec, ports } } : object;
  };
}

test('each type of listener gets its objects, its addresses and its names in the certificate', async (t) => {
  const world = new World(t, { killsOperator: false });
  allocateNodePorts(world);

  const listeners = [
    { ...PLAIN, networkPolicyPeers: [{ podSelector: {} }], configuration: { useServiceDnsDomain: true } },
    listener('ip', 9093, 'cluster-ip', { advertisedPortTemplate: '9000 + {nodeId} * 2 - 1' }),
    listener('external', 9094, 'loadbalancer'),
    listener('np', 9095, 'nodeport'),
    listener('in', 9096, 'ingress', hosts('in')),
    listener('route', 9097, 'route'),
    listener('gw', 9098, 'tlsroute', { ...hosts('gw'), parentRefs: [{ name: 'gateway' }] }),
  ];

  world.applyKafka({ kafka: { listeners, rack: { topologyKey: 'zone' } } });
  world.applyPool('a', ONE, { 'strimzi.io/next-node-ids': '[4]' });
  await world.untilState(/Addresses: .* c-a-4/);
  for (const [name, ip] of [
    ['c-a-4', '1.1.1.4'],
    ['c-kafka-external-bootstrap', '1.1.1.1'],
  ] as const)
    world.put(SERVICE, name, { status: { loadBalancer: { ingress: [{ ip }] } } });

  for (const name of namesOf(world, ROUTE)) world.put(ROUTE, name, { status: { ingress: [{ host: `${name}.apps` }] } });
  await world.untilReady();
  await world.run(1);

  const { config, files } = world.kafka.processes.get(4)!;
  const advertised = config.get('advertised.listeners')!.replace(/\$\{.*address\.np\}/, 'placed');
  assert.deepEqual(advertised.split(',').slice(2), [
    'PLAIN-9092://c-a-4.c-kafka-brokers.ns.svc.cluster.local:9092',
    'IP-9093://c-a-ip-4.ns.svc:9007',
    'EXTERNAL-9094://1.1.1.4:9094',
    'NP-9095://placed:30008',
    'IN-9096://c-a-4.in.example:443',
    'ROUTE-9097://c-a-route-4.apps:443',
    'GW-9098://c-a-4.gw.example:443',
  ]);

  BrokerConfig.fromProperties(new Map([...config, ['advertised.listeners', advertised]]));
  assert.equal(
    world.pods[0]!.metadata.annotations?.['skarab.io/placement'],
    'placed=true\naddress.np=192.168.0.1\nrack=zone-1\n',
  );

  const addresses = world.find(KAFKA, 'c')!.status!.listeners!.map(({ addresses: [first] }) => first!.host);
  assert.deepEqual(addresses.slice(1), [
    'c-kafka-ip-bootstrap.ns.svc',
    '1.1.1.1',
    '192.168.0.1',
    'in.example',
    'c-kafka-route-bootstrap.apps',
    'gw.example',
  ]);

  const certificate = new X509Certificate(files.chain);
  for (const host of [...addresses, '1.1.1.4', 'c-a-4.gw.example', 'c-a-route-4.apps'])
    assert.ok(/^\d/.test(host) ? certificate.checkIP(host) : certificate.checkHost(host), host);
  assert.match(
    JSON.stringify(world.find(NETWORK_POLICY, 'c-network-policy-kafka')),
    /\{"ports":\[\{"port":9092,"protocol":"TCP"\}\],"from":\[\{"podSelector":\{\}\}\]\}/,
  );

  assert.deepEqual(
    [namesOf(world, INGRESS), namesOf(world, TLS_ROUTE)],
    [
      ['c-a-in-4', 'c-kafka-in-bootstrap'],
      ['c-a-gw-4', 'c-kafka-gw-bootstrap'],
    ],
  );
  assert.deepEqual(world.kubelets.rounds, []);

  world.applyKafka({ kafka: { listeners: [PLAIN] } });
  await world.untilReady();
  assert.deepEqual(
    [SERVICE, INGRESS, ROUTE, TLS_ROUTE].flatMap((kind) => namesOf(world, kind)),
    ['c-kafka-bootstrap', 'c-kafka-brokers'],
  );
});

test("a listener's own certificate is replaced without a restart", async (t) => {
  const world = new World(t, { killsOperator: false });
  const own = { brokerCertChainAndKey: { secretName: 'own', key: 'tls.key', certificate: 'tls.crt' } };
  world.applyKafka({ kafka: { listeners: [listener('tls', 9093, 'internal', own)] } });
  world.applyPool('a', ONE);
  await world.untilState(/MissingSecret: The listener tls needs the Secret own/);

  for (const commonName of ['first', 'second']) {
    const { key, pem } = await new Pki(world.clock, seededRandom(2), 'ec').newSigner(
      { commonName, organization: 'us' },
      1e9,
    );
    world.put(SECRET, 'own', { data: secretData({ 'tls.key': key, 'tls.crt': pem }) });
    await world.until(
      () => world.state === 'Ready' && secretText(world.find(SECRET, 'c-a-0'), 'listener-tls.pem')!.endsWith(pem),
    );
  }

  assert.match(
    world.kafka.processes.get(0)!.config.get('listener.name.tls-9093.ssl.keystore.location')!,
    /listener-tls\.pem$/,
  );
  assert.deepEqual(world.kubelets.rounds, []);
});

test('a broker on a Kubernetes node without the rack label does not start', async (t) => {
  const world = new World(t, { killsOperator: false });
  world.applyKafka({ kafka: { rack: { topologyKey: 'row' } } });
  world.applyPool('a', ONE);
  await world.untilState(/MissingRack: c-a-0 runs on machine-0, which has no label row/);
  assert.equal(world.kafka.processes.size, 0);
});

test('a certificate has the Kubernetes nodes of all brokers, and an old name for as long as its node advertises it', async (t) => {
  const named = (host: string) => ({
    kafka: {
      listeners: [
        listener('np', 9094, 'nodeport'),
        listener('tls', 9093, 'internal', { advertisedHostTemplate: host }),
      ],
    },
  });

  const world = new World(t, { killsOperator: false });
  allocateNodePorts(world);
  world.onChange = () => {
    for (const { config, files } of world.kafka.processes.values())
      assert.ok(
        new X509Certificate(files.chain).checkHost(/TLS-9093:..([^:]+)/.exec(config.get('advertised.listeners')!)![1]!),
      );
  };

  for (const host of ['old.example', 'new.example']) {
    world.applyKafka(named(host));
    world.applyPool('a', { replicas: 2 });
    await world.untilReady();
    assert.match(new X509Certificate(world.kafka.processes.get(0)!.files.chain).subjectAltName!, /192\.168\.0\.1/);
  }
});
