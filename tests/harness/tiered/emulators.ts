/**
 * Runs the emulators of Azure Blob Storage and Google Cloud Storage on loopback, each with an empty container or bucket
 * `data`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { BlobServiceClient, type ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import { until } from '../eventually.ts';
import { freePort } from '../ports.ts';

export interface Emulator {
  readonly endpoint: string;
  stop(): Promise<void>;
}

export interface Azurite extends Emulator {
  readonly account: string;
  readonly accountKey: string;
  readonly client: ContainerClient;
}

export async function startAzurite(script: string): Promise<Azurite> {
  const [port, account, accountKey] = [await freePort(), 'tests', btoa('the key of the account')];
  const endpoint = `http://127.0.0.1:${port}/${account}`;
  const credential = new StorageSharedKeyCredential(account, accountKey);
  const client = new BlobServiceClient(endpoint, credential, { retryOptions: { maxTries: 1 } }).getContainerClient(
    'data',
  );
  const options = [
    '--blobPort',
    `${port}`,
    '--inMemoryPersistence',
    '--disableTelemetry',
    '--silent',
    '--skipApiVersionCheck',
  ];
  const env = { AZURITE_ACCOUNTS: `${account}:${accountKey}` };
  const stop = await start(process.execPath, [script, ...options], env, () => client.createIfNotExists());
  return { endpoint, account, accountKey, client, stop };
}

/** gcp-storage-emulator takes any credentials, and ignores conditions and checksums. */
export async function startGcsEmulator(program: string): Promise<Emulator> {
  const port = await freePort();
  const endpoint = `http://127.0.0.1:${port}`;
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"name":"data"}' };
  const options = ['start', '--host', '127.0.0.1', '--port', `${port}`, '--in-memory', '--quiet'];
  return {
    endpoint,
    stop: await start(program, options, {}, () => fetch(`${endpoint}/storage/v1/b?project=tests`, request)),
  };
}

/** Resolves once `prepare` succeeds, with the function that stops the process. The exit of the parent kills it too. */
async function start(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  prepare: () => Promise<unknown>,
): Promise<() => Promise<void>> {
  const child = spawn(program, args, {
    cwd: tmpdir(),
    env: { ...process.env, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);

  let log = '';
  child.stderr.on('data', (chunk: Buffer) => {
    log = (log + chunk).slice(-4000);
  });

  const ended = once(child, 'close');
  await until(() => {
    if (child.exitCode !== null) throw new Error(`${program} did not start:\n${log}`);
    return prepare().then(
      () => true,
      () => false,
    );
  }, `${program} to start`);

  return async () => {
    kill();
    process.off('exit', kill);
    await ended;
  };
}
