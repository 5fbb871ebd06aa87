import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { BrokerConfig, DynamicBrokerConfig, parseProperties, resolveConfigVariables } from '@skarab/config';
import { configProviders } from './config-providers.ts';

/**
 * An API server in a thread of its own, because requests block the one of the test. It contains the secret
 * `my-cluster-kafka-0`.
 */
const API_SERVER = `
  const data = { 'a.crt': 'A', 'b.crt': 'B', 'a.key': 'K' };
  const encoded = Object.fromEntries(Object.entries(data).map(([name, text]) => [name, Buffer.from(text).toString('base64')]));
  const server = require('node:http').createServer((request, response) => {
    const isKnown = request.url === '/api/v1/namespaces/kafka/secrets/my-cluster-kafka-0';
    const isAllowed = request.headers.authorization === 'Bearer t';
    response.writeHead(!isAllowed ? 403 : isKnown ? 200 : 404).end(JSON.stringify(isKnown && isAllowed ? { data: encoded } : { message: 'no' }));
  });
  server.listen(0, '127.0.0.1', () => require('node:worker_threads').parentPort.postMessage(server.address().port));`;

/** The beginning of a configuration that Strimzi generates. */
const PROPERTIES = `
node.id=0
process.roles=broker
config.providers=strimzienv,strimzisecrets,strimzifile,strimzidir
config.providers.strimzienv.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
config.providers.strimzienv.param.allowlist.pattern=.*
config.providers.strimzifile.class=org.apache.kafka.common.config.provider.FileConfigProvider
config.providers.strimzidir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.strimzisecrets.class=io.strimzi.kafka.KubernetesSecretConfigProvider
controller.listener.names=CONTROLPLANE-9090
controller.quorum.bootstrap.servers=my-cluster-controllers-1:9090
listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL
listeners=REPLICATION-9091://0.0.0.0:9091
advertised.listeners=REPLICATION-9091://my-cluster-kafka-0:9091
inter.broker.listener.name=REPLICATION-9091
listener.name.controlplane-9090.ssl.keystore.certificate.chain=\${strimzisecrets:kafka/my-cluster-kafka-0:a.crt}
listener.name.controlplane-9090.ssl.keystore.key=\${strimzisecrets:my-cluster-kafka-0:a.key}
listener.name.controlplane-9090.ssl.keystore.type=PEM
listener.name.controlplane-9090.ssl.truststore.certificates=\${strimzisecrets:kafka/my-cluster-kafka-0:*.crt}
`;

test('reads the configuration of a Strimzi cluster with its certificates from secrets', async (t) => {
  const worker = new Worker(API_SERVER, { eval: true });
  t.after(() => worker.terminate());
  const [port] = (await once(worker, 'message')) as [number];
  const master = { KUBERNETES_MASTER: `http://127.0.0.1:${port}`, KUBERNETES_NAMESPACE: 'kafka' };
  const providers = configProviders({ ...master, KUBERNETES_AUTH_TOKEN: 't' });
  const config = BrokerConfig.fromProperties(resolveConfigVariables(parseProperties(PROPERTIES), providers));
  const controller = config.forListener('CONTROLPLANE-9090');
  assert.equal(controller.get('ssl.keystore.certificate.chain'), 'A');
  assert.equal(controller.get('ssl.keystore.key'), 'K');
  assert.equal(controller.get('ssl.truststore.certificates'), 'A\nB');

  const name = 'listener.name.replication-9091.ssl.keystore.certificate.chain';
  const dynamic = new DynamicBrokerConfig(config, providers);
  dynamic.updateBroker(new Map([[name, `$\{strimzisecrets:my-cluster-kafka-0:b.crt}`]]));
  assert.equal(dynamic.current.forListener('REPLICATION-9091').get('ssl.keystore.certificate.chain'), 'B');

  const read = (env: Record<string, string>, path: string) => () =>
    configProviders({ ...master, ...env })('io.strimzi.kafka.KubernetesSecretConfigProvider', new Map())?.get(
      path,
      'x',
    );
  assert.throws(read({ KUBERNETES_AUTH_TOKEN: 't' }, 'other'), /Secret other in namespace kafka not found/);
  assert.throws(read({ KUBERNETES_AUTH_TOKEN: 'u' }, 'a/b'), /Failed to retrieve Secret b from Kubernetes namespace a/);
});
