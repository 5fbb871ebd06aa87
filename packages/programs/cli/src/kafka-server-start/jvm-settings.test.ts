import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jvmSettings } from './jvm-settings.ts';

test('names each option in KAFKA_OPTS that has no effect, without its value', () => {
  const options = [
    '-Djava.security.auth.login.config=/etc/jaas.conf',
    '-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=https://provider/jwks',
    '-javaagent:/opt/jmx_prometheus_javaagent.jar=9404:/etc/secret.yml',
    '-Djavax.net.ssl.trustStorePassword=secret',
    '-Xmx1g',
    '-Dsome.token=secret  secret',
  ];

  const lines = jvmSettings({ KAFKA_OPTS: options.join(' '), JMX_PORT: '9999' });
  assert.deepEqual(
    lines.map((line) => line.split(' has no effect: ')[0]),
    [
      'JMX_PORT',
      ...['-javaagent', '-Djavax.net.ssl.trustStorePassword', '-Xmx1g', '-Dsome.token'].map(
        (one) => `${one} in KAFKA_OPTS`,
      ),
    ],
  );
  assert.match(lines[1]!, /SKARAB_METRICS_ADDR/);
  assert.match(lines[2]!, /ssl\.truststore\.location/);
  assert.doesNotMatch(lines.join(), /secret/);
});
