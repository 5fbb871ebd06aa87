import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { type Properties, SinkRun, validateConnector } from '@skarab/connector';
import { s3Sink } from '../src/s3-sink.ts';

const CREDENTIALS = `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>temporary</AccessKeyId>
  <SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
  </Credentials></AssumeRoleResult></AssumeRoleResponse>`;

test('the sink assumes a role, and sends all its requests through the proxy', async (t) => {
  const requests: string[] = [];
  // The proxy responds in place of the servers, whose names do not exist.
  const proxy = createServer(async (request, response) => {
    const body = String(Buffer.concat(await request.toArray()));
    const {
      authorization = '',
      'proxy-authorization': user = '',
      'x-amz-security-token': token = 'none',
    } = request.headers;
    requests.push(
      [
        request.method,
        new URL(request.url!).host,
        /Credential=(\w+)/.exec(authorization)![1],
        token,
        atob(user.slice(6)),
      ].join(' '),
    );
    if (request.method === 'PUT') response.end();
    else if (request.method === 'GET') response.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>');
    else if (body.includes('ExternalId=right')) response.end(CREDENTIALS);
    else response.writeHead(403).end('<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>');
  }).on('connect', (request, socket) => {
    requests.push(`CONNECT ${request.url}`);
    socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close().closeAllConnections());

  const properties: Properties = {
    's3.bucket.name': 'data',
    'format.class': 'json',
    'flush.size': '1',
    'store.url': 'http://store.invalid',
    'aws.access.key.id': 'own',
    'aws.secret.access.key': 'secret',
    's3.credentials.provider.class': 'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider',
    's3.credentials.provider.sts.role.arn': 'arn:aws:iam::123456789012:role/archive',
    's3.credentials.provider.sts.role.external.id': 'right',
    's3.credentials.provider.sts.endpoint': 'http://sts.invalid',
    's3.proxy.url': `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    's3.proxy.user': 'ann',
    's3.proxy.password': 'p@ss',
  };
  await using run = await SinkRun.start(s3Sink, properties);
  await run.put([{ topic: 't', value: 1 }]);
  while ((await run.flush())[0]!.offset < 1);
  assert.deepEqual(requests.splice(0), [
    'POST sts.invalid own none ann:p@ss',
    ...['GET', 'PUT', 'PUT'].map((method) => `${method} store.invalid temporary token ann:p@ss`),
  ]);

  const [problem] = await validateConnector(s3Sink, {
    ...properties,
    's3.credentials.provider.sts.role.external.id': 'wrong',
  });
  assert.match(problem!.message, /the role cannot be assumed/);
  await validateConnector(s3Sink, { ...properties, 'store.url': 'https://store.invalid' });
  assert.equal(requests.at(-1), 'CONNECT store.invalid:443');
});
