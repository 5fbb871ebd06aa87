/** The two signing keys. Each is tried when it is loaded, so that a wrong password stops the run before any upload. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { requireVariable, run } from './programs.ts';

/** The OpenPGP key, which signs SHA256SUMS and the charts. */
export interface PgpKey {
  /** The path of the public key, in the binary format that Helm and gpgv read. */
  readonly keyring: string;
  /** Runs gpg with the key unlocked. */
  gpg(...args: readonly string[]): Promise<string>;
}

/** The key that signs the images. */
export interface CosignKey {
  /** The value of cosign's `--key` for signing. */
  readonly reference: string;
  /** The path of the public key. */
  readonly publicKey: string;
}

/** Imports the key below `scratch`. Its agent ends when that directory is removed. */
export async function loadPgpKey(scratch: string): Promise<PgpKey> {
  const home = join(scratch, 'gnupg');
  const keyring = join(scratch, 'skarab.gpg');
  const common = ['--homedir', home, '--batch', '--yes'];
  const gpg = (...args: readonly string[]): Promise<string> =>
    run('gpg', [...common, '--pinentry-mode', 'loopback', '--passphrase-fd', '0', '--digest-algo', 'SHA512', ...args], {
      input: `${process.env['GPG_PASSPHRASE'] ?? ''}\n`,
    });

  mkdirSync(home, { mode: 0o700 });
  await run('gpg', [...common, '--import'], { input: requireVariable('GPG_PRIVATE_KEY') });
  await gpg('--output', keyring, '--export');
  await gpg('--output', join(home, 'trial.sig'), '--detach-sign', keyring);
  return { keyring, gpg };
}

export async function loadCosignKey(scratch: string): Promise<CosignKey> {
  requireVariable('COSIGN_PRIVATE_KEY');
  const key = { reference: 'env://COSIGN_PRIVATE_KEY', publicKey: join(scratch, 'cosign.pub') };
  await run('cosign', ['public-key', '--key', key.reference, '--outfile', key.publicKey]);
  return key;
}
