/**
 * A realm of MIT Kerberos with a KDC of its own, for tests.
 *
 * The service is `kafka/localhost`, which brokers use and authenticate to each other with. `alice` belongs to its
 * realm, and `bob@OTHER.LOCAL` to another one, whose users it trusts.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { until } from '../../harness/eventually.ts';
import { freePort } from '../../harness/ports.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';

const REALM = 'TEST.LOCAL';
const OTHER_REALM = 'OTHER.LOCAL';
const run = promisify(execFile);

export class KerberosRealm {
  readonly #directory: string;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Starts a realm that ends with the test, and whose KDC permits the given encryption types. Returns undefined if the
   * test is skipped.
   */
  static async start(t: TestContext, permittedTypes = 'DEFAULT'): Promise<KerberosRealm | undefined> {
    if ((await requireThirdParty(t, 'kerberos')) === undefined) return undefined;
    const realm = new KerberosRealm(await scratchDirectory(t));
    const port = await freePort();
    await realm.#configure(port);
    for (const name of [REALM, OTHER_REALM]) {
      await realm.#run('kdb5_util', 'create', '-s', '-P', 'master', '-r', name);
      // Both realms know the key that tickets of one for the other are encrypted with.
      await realm.#administer(name, `addprinc -pw trust krbtgt/${REALM}@${OTHER_REALM}`);
    }
    for (const principal of ['kafka/localhost', 'alice', `bob@${OTHER_REALM}`]) await realm.addPrincipal(principal);
    const profile = join(realm.#directory, 'running.conf');
    await writeFile(
      profile,
      `include ${realm.#directory}/kdc.conf\n[libdefaults]\n permitted_enctypes = ${permittedTypes}\n`,
    );
    const centre = spawn('/usr/sbin/krb5kdc', ['-n', '-r', REALM, '-r', OTHER_REALM], {
      env: { ...realm.environment, KRB5_KDC_PROFILE: profile },
      stdio: 'ignore',
    });
    t.after(() => centre.kill('SIGKILL'));
    await until(() => accepts(port));
    return realm;
  }

  /** The environment of programs that use MIT Kerberos. */
  get environment(): NodeJS.ProcessEnv {
    const [config, profile] = [this.configFile, join(this.#directory, 'kdc.conf')];
    return { ...process.env, KRB5_CONFIG: config, KRB5_KDC_PROFILE: profile };
  }

  get configFile(): string {
    return join(this.#directory, 'krb5.conf');
  }

  /** Returns the path of the keytab of `kafka/localhost`, `alice` or `bob@OTHER.LOCAL`. */
  keytab(principal: string): string {
    return join(this.#directory, `${principal.replace('/', '-')}.keytab`);
  }

  /** Returns a JAAS login module. */
  loginModule(principal: string): string {
    const options = `useKeyTab=true storeKey=true keyTab="${this.keytab(principal)}" principal="${qualified(principal)}"`;
    return `com.sun.security.auth.module.Krb5LoginModule required ${options};`;
  }

  async #configure(port: number): Promise<void> {
    await writeFile(
      this.configFile,
      `[libdefaults]
 default_realm = ${REALM}
 dns_lookup_kdc = false
 dns_canonicalize_hostname = false
 rdns = false
 udp_preference_limit = 1
[realms]
 ${REALM} = {
  kdc = 127.0.0.1:${port}
 }
 ${OTHER_REALM} = {
  kdc = 127.0.0.1:${port}
 }
[domain_realm]
 localhost = ${REALM}
`,
    );

    const databases = [REALM, OTHER_REALM].map(
      (name) => ` ${name} = {
  database_name = ${this.#directory}/${name}
  key_stash_file = ${this.#directory}/${name}.stash
 }`,
    );

    await writeFile(
      join(this.#directory, 'kdc.conf'),
      `[kdcdefaults]
 kdc_listen = 127.0.0.1:${port}
 kdc_tcp_listen = 127.0.0.1:${port}
[realms]
${databases.join('\n')}
`,
    );
  }

  /** Adds a principal with a key of each type, and its keytab. `attributes` are those of kadmin's `addprinc`. */
  async addPrincipal(name: string, types = ['aes256-sha1', 'aes128-sha1'], attributes = ''): Promise<void> {
    const principal = qualified(name);
    const realm = principal.slice(principal.indexOf('@') + 1);
    await this.#administer(realm, `addprinc -randkey ${attributes} ${principal}`);
    await this.#administer(
      realm,
      `ktadd -k ${this.keytab(name)} -e ${types.map((type) => `${type}:normal`).join()} ${principal}`,
    );
  }

  async #administer(realm: string, query: string): Promise<void> {
    await this.#run('kadmin.local', '-r', realm, '-q', query);
  }

  async #run(program: string, ...args: readonly string[]): Promise<void> {
    await run(`/usr/sbin/${program}`, args, { env: this.environment });
  }
}

function qualified(principal: string): string {
  return principal.includes('@') ? principal : `${principal}@${REALM}`;
}

async function accepts(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
