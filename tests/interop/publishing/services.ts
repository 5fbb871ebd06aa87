/** The third-party servers of a rehearsal: Verdaccio, the Distribution registry, and Sigstore's Rekor. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/eventually.ts';
import { freePort } from '../../harness/ports.ts';
import type { ThirdPartySoftware } from '../harness.ts';
import { forward, type OnWrite, serve } from './http.ts';

export interface ServiceContext {
  readonly stack: AsyncDisposableStack;
  readonly directory: string;
  readonly software: ThirdPartySoftware;
  readonly onWrite: OnWrite;
}

export const IMAGE_CREDENTIALS = { SKARAB_IMAGE_USERNAME: 'publisher', SKARAB_IMAGE_PASSWORD: 'throwaway-password' };

/** Starts a server that ends with the rehearsal, and waits until it responds at `url`. */
async function start({ stack }: ServiceContext, url: string, program: string, ...args: readonly string[]) {
  const server = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  const exited = once(server, 'exit');
  let errors = '';
  server.stderr.on('data', (chunk) => {
    errors = `${errors}${chunk}`.slice(-4000);
  });
  stack.defer(async () => void (server.kill('SIGKILL') && (await exited)));
  await eventually(async () => server.exitCode ?? (await fetch(url)).ok, { timeoutMs: 600_000 });
  assert.equal(server.exitCode, null, errors);
}

function writeJson(path: string, value: object): string {
  writeFileSync(path, JSON.stringify(value));
  return path;
}

/** Takes other packages than ours from this machine's registry, and publishes nothing there. */
export async function startNpmRegistry(context: ServiceContext) {
  const { stack, directory, software, onWrite } = context;
  const port = await freePort();
  const ours = { access: '$all', publish: '$authenticated' };
  const config = writeJson(join(directory, 'verdaccio.json'), {
    storage: join(directory, 'npm'),
    listen: `127.0.0.1:${port}`,
    max_body_size: '100mb',
    web: { enable: false },
    auth: { htpasswd: { file: join(directory, 'htpasswd') } },
    uplinks: { machine: { url: execFileSync('npm', ['config', 'get', 'registry']).toString().trim() } },
    packages: { skarab: ours, '@skarab/*': ours, '**': { access: '$all', publish: 'nobody', proxy: 'machine' } },
  });
  const [url, program] = [`http://127.0.0.1:${port}`, join(software.publishingModules, 'verdaccio/bin/verdaccio')];
  await start(context, `${url}/-/ping`, process.execPath, program, '--config', config);
  const user = await fetch(`${url}/-/user/org.couchdb.user:publisher`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'publisher', password: 'throwaway-password' }),
  });

  // Verdaccio rejects a package with provenance, so this proxy takes the Sigstore bundle out, and keeps it.
  const provenance = new Map<string, string>();
  const proxy = await serve(stack, (request, body, response) => {
    if (request.method !== 'PUT') return forward(port, [request, body, response], () => {});
    const document = JSON.parse(`${body}`);
    const id = `${document.name}@${Object.keys(document.versions)}`;
    const attachment = `${id.replace(/@(?=\d)/, '-')}.sigstore`;
    const bundle = document._attachments[attachment]?.data;
    delete document._attachments[attachment];
    return forward(port, [request, Buffer.from(JSON.stringify(document)), response], () => {
      provenance.set(id, bundle);
      onWrite(`npm: ${id}`);
    });
  });
  return { url: `http://127.0.0.1:${proxy}/`, token: ((await user.json()) as { token: string }).token, provenance };
}

/** Like a public registry, it lets everybody read, which needs a proxy. Returns its host and port. */
export async function startImageRegistry(context: ServiceContext): Promise<string> {
  const { stack, directory, onWrite } = context;
  const port = await freePort();
  const storage = { filesystem: { rootdirectory: join(directory, 'images') } };
  const config = writeJson(join(directory, 'registry.json'), {
    version: '0.1',
    storage,
    http: { addr: `127.0.0.1:${port}` },
  });
  await start(context, `http://127.0.0.1:${port}/v2/`, 'docker-registry', 'serve', config);

  const authorization = `Basic ${btoa(Object.values(IMAGE_CREDENTIALS).join(':'))}`;
  const proxy = await serve(stack, (request, body, response) => {
    const { method, url, headers } = request;
    const isPublic = /^(GET|HEAD)$/.test(method!) && url !== '/v2/';
    if (!isPublic && headers.authorization !== authorization)
      return response.writeHead(401, { 'www-authenticate': 'Basic realm="registry"' }).end();
    // All blobs count as one write, and so do all manifests of single images.
    const what = /\/manifests\//.test(url!) ? (headers['content-type']?.includes('index') ? url : 'manifest') : 'blob';
    return forward(port, [request, body, response], () => method === 'PUT' && onWrite(`images: ${what}`));
  });
  return `127.0.0.1:${proxy}`;
}

/** Returns the variables with which cosign uses this log instead of the public one. */
export async function startTransparencyLog(context: ServiceContext): Promise<Record<string, string>> {
  const { directory, software } = context;
  const [port, ...others] = [await freePort(), await freePort(), await freePort()];
  const url = `http://127.0.0.1:${port}`;
  const [privateKey, publicKey] = [join(directory, 'rekor.key'), join(directory, 'rekor.pub')];
  const keys = generateKeyPairSync('ed25519');
  writeFileSync(privateKey, keys.privateKey.export({ type: 'pkcs8', format: 'pem' }));
  writeFileSync(publicKey, keys.publicKey.export({ type: 'spki', format: 'pem' }));
  const ports = [`--http-port=${port}`, `--grpc-port=${others[0]}`, `--http-metrics-port=${others[1]}`];
  const files = [`--storage-dir=${join(directory, 'rekor')}`, `--signer-filepath=${privateKey}`];
  await start(
    context,
    `${url}/healthz`,
    software.rekor,
    'serve',
    '--hostname=127.0.0.1',
    '--checkpoint-interval=200ms',
    ...ports,
    ...files,
  );

  const create = (kind: string, ...args: readonly string[]): string => {
    const path = join(directory, `${kind}.json`);
    execFileSync(join(software.publishingTools, 'cosign'), [kind, 'create', '--out', path, ...args]);
    return path;
  };
  const log = `--rekor=url=${url},start-time=2020-01-01T00:00:00Z`;
  return {
    COSIGN_TRUSTED_ROOT: create('trusted-root', `${log},public-key=${publicKey},origin=127.0.0.1`),
    COSIGN_SIGNING_CONFIG: create('signing-config', `${log},api-version=2,operator=test`, '--rekor-config=ANY'),
  };
}
