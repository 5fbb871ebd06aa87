import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from '@skarab/command-line';
import { imageProperties } from '../../../cli/src/container/image-environment.ts';

const linksOf = (service: string) => ({
  [`${service}_PORT`]: 'tcp://10.0.0.1:9092',
  [`${service}_PORT_9092_TCP`]: 'tcp://10.0.0.1:9092',
  [`${service}_PORT_9092_TCP_ADDR`]: '10.0.0.1',
  [`${service}_PORT_9092_TCP_PORT`]: '9092',
  [`${service}_PORT_9092_TCP_PROTO`]: 'tcp',
  [`${service}_SERVICE_HOST`]: '10.0.0.1',
  [`${service}_SERVICE_PORT`]: '9092',
  [`${service}_SERVICE_PORT_CLIENTS`]: '9092',
});

test('the variables of Kubernetes services are neither configurations nor options', () => {
  const env = { ...linksOf('KAFKA'), ...linksOf('KAFKA_BOOTSTRAP'), KAFKA_SASL_KERBEROS_SERVICE_NAME: 'kafka' };
  assert.deepEqual([...imageProperties(env, { directory: '', read: () => '' }).keys()], ['sasl.kerberos.service.name']);
  const options = { port: { value: 'PORT', default: '1', help: '' } } as const;
  assert.deepEqual(parseOptions(options, [], linksOf('SKARAB')), { port: '1' });
  assert.deepEqual(parseOptions(options, [], { SKARAB_PORT: '2' }), { port: '2' });
});
