/** gRPC, gRPC-Web and Connect as others speak them: Connect's conformance tests, grpcurl, and a page in Chromium. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type GatewayOptions, GatewayServer } from '@skarab/gateway';
import { startBroker } from '@skarab/testing';
import { requireThirdParty, runProgram, scratchDirectory } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';

const conformanceServer = join(import.meta.dirname, '../../../packages/services/gateway/test/conformance-server.ts');
const documentation = join(import.meta.dirname, '../../../docs/gateway/grpc.md');

const FEATURES = `
features:
  versions: [HTTP_VERSION_1, HTTP_VERSION_2]
  protocols: [PROTOCOL_CONNECT, PROTOCOL_GRPC, PROTOCOL_GRPC_WEB]
  codecs: [CODEC_PROTO, CODEC_JSON]
  compressions: [COMPRESSION_IDENTITY, COMPRESSION_GZIP]
  supportsTls: false
`;

test('our HTTP server passes the conformance tests of Connect', async (t) => {
  const software = await requireThirdParty(t, 'rpc');
  if (software === undefined) return;
  const server = new ProgramProcess(t, process.execPath, [conformanceServer, software.rpc]);
  const address = await new Promise<string>((resolve) => server.onLine(resolve));
  const config = join(await scratchDirectory(t), 'features.yaml');
  await writeFile(config, FEATURES);
  // SKARAB_CONFORMANCE='**' runs all of them, which takes half a minute.
  const cases = process.env['SKARAB_CONFORMANCE'] ?? 'Basic/**';
  // The runner starts a server for each protocol. All get the address of this one.
  const command = ['sh', '-c', `echo ${address} | base64 -d; exec sleep 600`];
  const { code, stdout, stderr } = await runProgram(
    join(software.rpc, 'connectconformance'),
    ['--mode', 'server', '--conf', config, '--run', cases, '--', ...command],
    { timeoutMs: 110_000 },
  );
  assert.equal(code, 0, stdout + stderr);
  assert.match(stdout + stderr, /[1-9]\d* passed, 0 failed/);
});

async function startGateway(t: TestContext, options: Partial<GatewayOptions> = {}): Promise<GatewayServer> {
  const broker = await startBroker({ topics: ['orders'] });
  t.after(() => broker.close());
  const gateway = await GatewayServer.start({ kafka: await broker.client(), port: 0, ...options });
  t.after(() => gateway.close());
  return gateway;
}

test('the lines of the documentation work with grpcurl and curl', async (t) => {
  const software = await requireThirdParty(t, 'rpc');
  if (software === undefined) return;

  const { host } = new URL((await startGateway(t)).url);
  const run = async (line: string): Promise<string> => {
    const command = line.replace('localhost:8082', host).replace(/^grpcurl/, `${software.grpcurl} -emit-defaults`);
    const { stdout, stderr } = await runProgram('sh', ['-c', command], { timeoutMs: 20_000 });
    return stdout + stderr;
  };

  const lines = (await readFile(documentation, 'utf8')).match(/^(grpcurl|curl) .*$/gm) ?? [];
  const [list, written, read, topic, writtenByConnect, ...rest] = await Array.fromAsync(lines, run);
  assert.deepEqual(rest, []);
  assert.match(list!, /^skarab\.v1\.RecordService$/m);
  assert.match(written!, /"offset": "0"/);
  assert.match(read!, /"value": "dGVh".*"cursor": "1".*DeadlineExceeded/s);
  assert.match(topic!, /"latestOffset": "1"/);
  assert.match(writtenByConnect!, /"offset":"1"/);

  const missing = await run(
    `grpcurl -plaintext -d '{"name":"none"}' localhost:8082 skarab.v1.AdminService/DescribeTopic`,
  );
  assert.match(missing, /Code: NotFound.*"code": "UNKNOWN_TOPIC_OR_PARTITION"/s);
});

/**
 * Speaks gRPC-Web, reads with an event stream and a WebSocket, and sends what it has received to the server of the
 * page.
 */
const script = (gateway: string): string => `
async function* call(method, message) {
  const body = new TextEncoder().encode(JSON.stringify(message));
  const request = new Uint8Array(5 + body.length);
  new DataView(request.buffer).setUint32(1, body.length);
  request.set(body, 5);
  const headers = { 'content-type': 'application/grpc-web+json', 'x-grpc-web': '1' };
  const response = await fetch('${gateway}/skarab.v1.RecordService/' + method, { method: 'POST', headers, body: request });
  const reader = response.body.getReader();
  let rest = [];
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    rest.push(...value);
    while (rest.length >= 5) {
      const end = 5 + new DataView(new Uint8Array(rest).buffer).getUint32(1);
      if (rest.length < end) break;
      yield new TextDecoder().decode(new Uint8Array(rest.splice(0, end).slice(5)));
    }
  }
}
function firstMessage(source) {
  return new Promise((resolve, reject) => {
    source.onerror = () => reject(new Error(source.constructor.name + ' failed'));
    source.onmessage = ({ data }) => {
      source.close();
      resolve(data);
    };
  });
}
const received = [];
try {
  for await (const text of call('Produce', { topic: 'orders', records: [{ value: btoa('tea') }] })) received.push(text);
  for await (const text of call('Subscribe', { topic: 'orders', fromBeginning: true })) {
    received.push(text);
    if (text.includes('value')) break;
  }
  const records = '${gateway}/v1/topics/orders/records?from=earliest';
  received.push('EventSource ' + (await firstMessage(new EventSource(records))));
  received.push('WebSocket ' + (await firstMessage(new WebSocket(records.replace('http', 'ws')))));
} catch (error) {
  received.push(String(error));
}
await fetch('/received', { method: 'POST', body: received.join('\\n') });
`;

const CHROMIUM_OPTIONS = [
  ...['--headless', '--disable-gpu', '--disable-quic', '--no-first-run'],
  ...['--disable-background-networking', '--disable-component-update', '--disable-sync'],
  // Chromium refuses to run as root otherwise.
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
];

test('a page of another origin writes and reads with gRPC-Web, event streams and WebSockets', async (t) => {
  const software = await requireThirdParty(t, 'chromium');
  if (software === undefined) return;

  const { promise: received, resolve } = Promise.withResolvers<string>();
  let page = '';
  const pages = createServer(async (request, response) => {
    if (request.method === 'POST') resolve(Buffer.concat(await request.toArray()).toString());
    response.writeHead(200, { 'content-type': 'text/html' }).end(page);
  });
  await new Promise<void>((started) => pages.listen(0, '127.0.0.1', started));
  t.after(() => pages.close().closeAllConnections());

  const origin = `http://127.0.0.1:${(pages.address() as AddressInfo).port}`;
  const cors = { origins: [origin], methods: ['POST'], headers: ['content-type', 'x-grpc-web'] };
  const gateway = await startGateway(t, { http: { cors } });
  page = `<script type="module">${script(gateway.url)}</script>`;

  const profile = `--user-data-dir=${await scratchDirectory(t)}`;
  const chromium = new ProgramProcess(t, 'chromium', [...CHROMIUM_OPTIONS, profile, origin]);
  const text = await received;
  await chromium.kill();
  assert.match(text, /"offset":"0"/);
  assert.match(text, /grpc-status: 0/);
  assert.match(text, new RegExp(`"value":"${btoa('tea')}"`));
  for (const source of ['EventSource', 'WebSocket']) assert.match(text, new RegExp(`^${source} .*"text":"tea"`, 'm'));
});
