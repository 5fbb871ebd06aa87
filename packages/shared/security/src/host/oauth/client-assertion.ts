/**
 * Creates the signed assertions (RFC 7523) with which a node proves its identity to an identity provider.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.secured.assertion.
 */
import { crypto } from '@skarab/base';
import { readNamedFile } from '@skarab/config';

export interface ClientAssertionOptions {
  readonly algorithm: string;
  /** The path of a private key (PEM). */
  readonly keyFile: string;
  readonly passphrase: string | null;
  /** `aud`, `iss` and `sub`, if they are configured. */
  readonly claims: Readonly<Record<string, string>>;
  /** The path of a JSON file with the objects `header` and `payload`; null for none. */
  readonly templateFile: string | null;
  readonly expirySeconds: number;
  /** How many seconds before its creation an assertion's validity begins (`nbf`). */
  readonly notBeforeSeconds: number;
  /** Whether each assertion has a unique ID (`jti`). */
  readonly hasId: boolean;
  /** Returns wall-clock time. */
  readonly nowMs: () => number;
}

interface Template {
  readonly header?: Readonly<Record<string, unknown>>;
  readonly payload?: Readonly<Record<string, unknown>>;
}

/** Returns a new signed assertion. The key and the template are read each time, so that they can be rotated. */
export async function clientAssertion(options: ClientAssertionOptions): Promise<string> {
  const { algorithm, keyFile, passphrase, claims, templateFile, expirySeconds, notBeforeSeconds, hasId } = options;
  const { SignJWT } = await import('jose');
  const template = templateFile === null ? {} : (JSON.parse(readNamedFile(templateFile).toString()) as Template);
  const key = crypto().createPrivateKey({
    key: readNamedFile(keyFile),
    ...(passphrase !== null && { passphrase }),
  });
  const iat = Math.floor(options.nowMs() / 1000);
  const times = { iat, exp: iat + expirySeconds, nbf: iat - notBeforeSeconds };
  const id = hasId ? { jti: crypto().randomUUID() } : {};
  return new SignJWT({ ...claims, ...template.payload, ...times, ...id })
    .setProtectedHeader({ ...template.header, alg: algorithm.toUpperCase(), typ: 'JWT' })
    .sign(key);
}
