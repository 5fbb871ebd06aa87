/** The values that the manual gives for TLS work on a real Kubernetes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { root } from '../../../tools/pack/workspaces.ts';
import { runProgram } from '../../harness/kafka-jvm/jvm.ts';
import { Helm } from '../../harness/kubernetes/helm.ts';
import { Kubernetes } from '../../harness/kubernetes/kubernetes.ts';
import { scratchDirectory } from '../harness.ts';

test('nodes, registry and a client reach each other with TLS', { timeout: 1_700_000 }, async (t) => {
  const kubernetes = await Kubernetes.start(t);
  if (kubernetes === undefined) return;
  const helm = await Helm.on(t, kubernetes);
  const cwd = await scratchDirectory(t);
  const names = `DNS:skarab,DNS:*.skarab-nodes.${kubernetes.namespace}.svc`;
  const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=node -keyout tls.key -out tls.crt -addext subjectAltName=${names}`;
  assert.equal((await runProgram('openssl', request.split(' '), { cwd })).code, 0);
  const files = [`--from-file=${cwd}`, `--from-file=ca.crt=${cwd}/tls.crt`];
  await kubernetes.kubectl('create', 'secret', 'generic', 'kafka-tls', ...files);

  const manual = readFileSync(join(root, 'docs/deploy/helm.md'), 'utf8');
  const values = parse(/```yaml\n(protocols:.*?)```/s.exec(manual)![1]!);
  const { 'ssl.client.auth': _, ...tls } = values.config as Record<string, string>;
  const toKafka = Object.entries({ ...tls, 'security.protocol': 'SSL' });

  const config = {
    ...Object.fromEntries(
      toKafka.filter(([name]) => !name.startsWith('config.')).map(([name, text]) => [`kafkastore.${name}`, text]),
    ),
    ...tls,
    'ssl.endpoint.identification.algorithm': '',
  };
  await Promise.all([helm.apply('skarab', values), kubernetes.startClient(values.secrets)]);
  // The registry creates its topic with only as many replicas as there are brokers at that moment.
  await helm.apply('skarab-schema-registry', { secrets: values.secrets, https: true, config });

  const selector = '--selector=app.kubernetes.io/name=skarab-schema-registry';

  // One of the pods is not the leader, and forwards the request.
  for (const pod of (
    await kubernetes.kubectl('get', 'pods', selector, '--output=jsonpath={.items[*].metadata.name}')
  ).split(' ')) {
    const path = `/api/v1/namespaces/${kubernetes.namespace}/pods/https:${pod}:8081/proxy/subjects/${pod}/versions`;
    const response = await kubernetes.run(
      ['kubectl', 'create', '--raw', path, '--filename=-'],
      '{"schema":"\\"int\\""}',
    );
    assert.match(response, /"id":1/);
  }

  const topics = await kubernetes.shell(`
    echo '${toKafka.map(([name, text]) => `${name}=${text}`).join('\n')}' >/tmp/client.properties
    kafka-topics.sh --bootstrap-server skarab:9092 --command-config /tmp/client.properties --describe --topic _schemas`);
  assert.match(topics, /Isr: \d,\d,\d/);
});
