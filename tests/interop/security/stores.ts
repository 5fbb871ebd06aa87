/**
 * Writes key stores and trust stores for tests, with OpenSSL and with Java's keytool.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CertificateAuthority } from '@skarab/network/testing';
import { runProgram } from '../harness.ts';

export const STORE_PASSWORD = 'store-secret';

/** The files of one identity; each holds its private key and certificate. */
export interface IdentityFiles {
  readonly pem: string;
  readonly key: string;
  readonly certificate: string;
  /** Written by OpenSSL. */
  readonly pkcs12: string;
}

export class StoreDirectory {
  readonly #directory: string;
  readonly #ca = new CertificateAuthority('ca');

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Writes the CA certificate and returns the path. */
  async caPem(): Promise<string> {
    return this.#write('ca.pem', this.#ca.cert);
  }

  /** Writes a certificate for `CN=name`, which is valid for loopback. */
  async identity(name: string): Promise<IdentityFiles> {
    const { cert, key } = this.#ca.issue(name, ['localhost', '127.0.0.1']);
    const files = {
      pem: await this.#write(`${name}.pem`, key + cert + this.#ca.cert),
      key: await this.#write(`${name}.key`, key),
      certificate: await this.#write(`${name}.crt`, cert),
      pkcs12: join(this.#directory, `${name}.p12`),
    };
    await run('openssl', `pkcs12 -export -in ${files.pem} -out ${files.pkcs12} -passout pass:${STORE_PASSWORD}`);
    return files;
  }

  /** Converts a PKCS #12 store with keytool. */
  async jksOf({ pkcs12 }: IdentityFiles): Promise<string> {
    const path = pkcs12.replace('.p12', '.jks');
    const from = `-srckeystore ${pkcs12} -srcstoretype PKCS12 -srcstorepass ${STORE_PASSWORD}`;
    await run(
      'keytool',
      `-importkeystore ${from} -destkeystore ${path} -deststoretype JKS -deststorepass ${STORE_PASSWORD}`,
    );
    return path;
  }

  /** Writes a trust store with keytool. */
  async trustStore(type: 'JKS' | 'PKCS12'): Promise<string> {
    const path = join(this.#directory, `trust.${type.toLowerCase()}`);
    const from = `-alias ca -file ${await this.caPem()}`;
    await run(
      'keytool',
      `-importcert -noprompt ${from} -keystore ${path} -storetype ${type} -storepass ${STORE_PASSWORD}`,
    );
    return path;
  }

  async #write(name: string, content: string): Promise<string> {
    const path = join(this.#directory, name);
    await writeFile(path, content);
    return path;
  }
}

async function run(program: string, args: string): Promise<void> {
  const { code, stdout, stderr } = await runProgram(program, args.split(' '), {});
  assert.equal(code, 0, `${program} ${args}\n${stdout}${stderr}`);
}
