/** All destinations of a release on loopback, with throwaway keys and tokens. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { root } from '../../../tools/pack/workspaces.ts';
import { readDestinations } from '../../../tools/release/publish/destinations.ts';
import type { ReleaseManifest } from '../../../tools/release/publish/release.ts';
import { outputOf } from '../../harness/containers/podman.ts';
import { requireThirdParty, runProgram } from '../harness.ts';
import { GITHUB_TOKEN, GitHub, PAGES_PATH, REPOSITORY } from './github.ts';
import { serve } from './http.ts';
import { IMAGE_CREDENTIALS, startImageRegistry, startNpmRegistry, startTransparencyLog } from './services.ts';

type Variables = Readonly<Record<string, string | undefined>>;

interface PublishOptions {
  readonly args?: readonly string[];
  readonly env?: Variables;
  /** Is called after each write to a destination. If it returns true, the publisher is killed before the response. */
  readonly killAfter?: (write: string) => boolean;
}

export type Rehearsal = NonNullable<Awaited<ReturnType<typeof startRehearsal>>>;

/** Returns the secrets of two new signing keys, both with a password. */
export function generateKeys(directory: string, env: Variables): Variables {
  const home = mkdtempDisposableSync(join(directory, 'keys-'));
  const passwords = { GPG_PASSPHRASE: 'throwaway passphrase', COSIGN_PASSWORD: 'throwaway password' };
  const script = `gpg=(gpg --batch --pinentry-mode loopback --passphrase "$GPG_PASSPHRASE")
    cosign generate-key-pair
    "\${gpg[@]}" --quick-generate-key 'Skarab releases <release@example.com>' rsa2048 sign never >&2
    "\${gpg[@]}" --armor --export-secret-keys`;
  const variables = { ...process.env, ...env, ...passwords, GNUPGHOME: home.path };
  const GPG_PRIVATE_KEY = `${execFileSync('bash', ['-ec', script], { cwd: home.path, env: variables, stdio: 'pipe' })}`;
  const COSIGN_PRIVATE_KEY = readFileSync(join(home.path, 'cosign.key'), 'utf8');
  home.remove();
  return { ...passwords, GPG_PRIVATE_KEY, COSIGN_PRIVATE_KEY };
}

/** Returns undefined if the test is skipped. Everything ends with the test. */
export async function startRehearsal(t: TestContext) {
  const software = await requireThirdParty(t, 'publishing');
  if (software === undefined) return undefined;
  const stack = new AsyncDisposableStack();
  t.after(() => stack.disposeAsync());
  const directory = stack.use(mkdtempDisposableSync(join(tmpdir(), 'rehearsal-'))).path;
  const [key, cert] = [join(directory, 'tls.key'), join(directory, 'tls.crt')];
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1'.split(' ');
  execFileSync('openssl', [...request, '-keyout', key, '-out', cert], { stdio: 'pipe' });

  let afterWrite = (_: string): void => {};
  const context = { stack, directory, software, onWrite: (what: string) => afterWrite(what) };
  const github = new GitHub(join(directory, 'github'), context.onWrite);
  const origin = `https://127.0.0.1:${await serve(stack, github.handle, { key: readFileSync(key), cert: readFileSync(cert) })}`;
  const npm = await startNpmRegistry(context);
  const registry = await startImageRegistry(context);
  const registries = join(directory, 'home/.config/containers/registries.conf');
  mkdirSync(dirname(registries), { recursive: true });
  writeFileSync(registries, `[[registry]]\nlocation = "${registry}"\ninsecure = true\n`);

  /** What a user's machine needs to reach the destinations and to trust them. It has no secret. */
  const env: Variables = {
    ...Object.fromEntries(
      Object.keys(process.env).flatMap((name) => (/^(npm|GH|GITHUB)_/i.test(name) ? [[name, undefined]] : [])),
    ),
    ...(await startTransparencyLog(context)),
    PATH: `${software.publishingTools}${delimiter}${process.env['PATH']}`,
    HOME: join(directory, 'home'),
    npm_config_registry: npm.url,
    npm_config_update_notifier: 'false',
    CONTAINERS_REGISTRIES_CONF: registries,
    GH_NO_UPDATE_NOTIFIER: '1',
    DO_NOT_TRACK: '1',
    SSL_CERT_FILE: cert,
    CURL_CA_BUNDLE: cert,
    GIT_SSL_CAINFO: cert,
    NODE_EXTRA_CA_CERTS: cert,
  };
  const variables = {
    SKARAB_REPOSITORY_URL: `${origin}/${REPOSITORY}`,
    SKARAB_IMAGE_REPOSITORY: `${registry}/${REPOSITORY}`,
    SKARAB_SITE_URL: `${origin}${PAGES_PATH}`,
  };
  const job: Variables = {
    ...generateKeys(directory, env),
    ...IMAGE_CREDENTIALS,
    NPM_TOKEN: npm.token,
    GH_ENTERPRISE_TOKEN: GITHUB_TOKEN,
    GITHUB_ACTIONS: 'true',
    GITHUB_SERVER_URL: origin,
    GITHUB_REPOSITORY: REPOSITORY,
    ACTIONS_ID_TOKEN_REQUEST_URL: `${origin}/id-token`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'throwaway',
    NODE_OPTIONS: `--require "${join(import.meta.dirname, 'mock-sigstore.cjs')}"`,
    REHEARSAL_MODULES: software.publishingModules,
    TMPDIR: directory,
  };

  // Like the workflow's job, this checkout has no node_modules.
  const checkout = join(directory, 'checkout');
  for (const path of ['package.json', 'tools/pack', 'tools/release'])
    cpSync(join(root, path), join(checkout, path), { recursive: true });

  /** Runs `npm run release:publish` as the workflow does for the release's tag. `code` is null if it was killed. */
  async function publish(release: string, options: PublishOptions = {}) {
    const { version, commit }: ReleaseManifest = JSON.parse(readFileSync(join(release, 'release.json'), 'utf8'));
    const ref = `refs/tags/v${version}`;
    const workflow = { GITHUB_SHA: commit, GITHUB_REF: ref, GITHUB_WORKFLOW_REF: `${REPOSITORY}/release.yml@${ref}` };
    const args = ['run', '-s', 'release:publish', '--', '--tag', `v${version}`, '--directory', release];
    const publisher = spawn('npm', [...args, ...(options.args ?? [])], {
      cwd: checkout,
      env: { ...process.env, ...env, ...job, ...workflow, ...options.env },
      detached: true,
    });
    const kill = (): void =>
      void (publisher.exitCode ?? publisher.signalCode ?? process.kill(-publisher.pid!, 'SIGKILL'));
    stack.defer(kill);

    const writes: string[] = [];
    afterWrite = (what) => {
      writes.push(what);
      if (options.killAfter?.(what)) kill();
    };
    let output = '';
    for (const stream of [publisher.stdout, publisher.stderr])
      stream.on('data', (chunk) => {
        output += chunk;
      });
    const [code] = (await once(publisher, 'close')) as [number | null];
    return { code, output, writes };
  }

  return {
    directory,
    env,
    variables,
    destinations: readDestinations(variables),
    github,
    npm,
    publish,
    /** Runs a program as a user, and returns its output. */
    run: async (program: string, ...args: readonly string[]): Promise<string> =>
      outputOf(await runProgram(program, args, { env, cwd: directory, timeoutMs: 600_000 })),
    /** Publishes a release, which must succeed, and returns the output. */
    async publishAll(release: string): Promise<string> {
      const { code, output } = await publish(release);
      assert.equal(code, 0, output);
      return output;
    },
  };
}
