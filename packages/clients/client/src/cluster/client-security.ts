/**
 * How clients encrypt and authenticate their connections, from the options `tls` and `sasl`.
 */
import { Buffer } from 'node:buffer';
import { ConfigError, systemRandom } from '@skarab/base';
import { type Dialer, tcpDialer, tlsDialer } from '@skarab/connections';
import { clientSecurity, kerberosClient, oauthClient } from '@skarab/connections/client-security';
import { bearerClient, plainClient, type SaslClient, scramClient, scramMechanism } from '@skarab/security';

/** A file with certificates and keys, as Java clients use it. */
export interface StoreOptions {
  /** The path of the file, absolute or relative to the working directory. */
  readonly path: string;
  /** The password that protects the file, as in `ssl.keystore.password`. */
  readonly password?: string | undefined;
  /** The format of the file. By default, JKS and PKCS12 are recognized from the content. */
  readonly type?: 'JKS' | 'PKCS12' | 'PEM' | undefined;
}

/** The certificates and keys for TLS, given either in PEM or as the key stores and trust stores of Java clients. */
export interface TlsOptions {
  /** The trusted CA certificates, in PEM. Default: the CAs that Node.js trusts. */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  /** The client's certificate chain, for brokers that require one. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key that belongs to `cert`, in PEM. */
  readonly key?: string | Uint8Array | undefined;
  /** The password of an encrypted private key. */
  readonly passphrase?: string | undefined;
  /**
   * The client's keys and certificate chains, instead of `cert` and `key`. Set `passphrase` if the keys have a
   * different password than the store.
   */
  readonly keyStore?: StoreOptions | undefined;
  /** Trusted certificate authorities, in place of `ca`. */
  readonly trustStore?: StoreOptions | undefined;
  /** Whether the certificate of a broker must contain its host name. Default: true. */
  readonly verifyHost?: boolean | undefined;
}

/** Authenticates with a user name and a password. */
export interface PasswordAuth {
  /**
   * PLAIN sends the password itself, so use it only with TLS. SCRAM proves that the client knows the password without
   * sending it.
   */
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  /** The name of the user, without `User:`. */
  readonly username: string;
  /** The plaintext password. Pass it unhashed even for SCRAM. */
  readonly password: string;
}

/** Authenticates as the owner of a delegation token, which `Admin.createDelegationToken` returns. */
export interface DelegationTokenAuth {
  /** Delegation tokens authenticate with SCRAM. Choose a mechanism that the listener has enabled. */
  readonly mechanism: 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  /** The ID and the secret of the token. If `hmac` is a string, it is in base64. */
  readonly delegationToken: { readonly tokenId: string; readonly hmac: Uint8Array | string };
}

/** Authenticates with OAuth bearer tokens that the application supplies. */
export interface OAuthTokenAuth {
  /** Sends the token itself, so use it only with TLS. */
  readonly mechanism: 'OAUTHBEARER';
  /** Returns a valid token. Called for each connection, and again before the session of a connection expires. */
  readonly token: () => Promise<string>;
}

/**
 * Authenticates with OAuth client credentials. The client requests tokens from the identity provider, and replaces them
 * before they expire.
 */
export interface ClientCredentialsAuth {
  /** Sends the token itself, so use it only with TLS. */
  readonly mechanism: 'OAUTHBEARER';
  /** The URL of the token endpoint. */
  readonly tokenEndpoint: string;
  /** The ID of the application at the identity provider. It is unrelated to Kafka's `client.id`. */
  readonly clientId: string;
  /** The secret that the identity provider has issued for `clientId`. */
  readonly clientSecret: string;
  /** The scopes to request, separated by spaces. By default, the provider decides. */
  readonly scope?: string | undefined;
}

/**
 * Authenticates with Kerberos and a keytab. The realm is configured in /etc/krb5.conf. To use another file, name it in
 * the environment variable KRB5_CONFIG, or in `java.security.krb5.conf` in `KAFKA_OPTS`.
 */
export interface KerberosOptions {
  /** SASL's name for Kerberos. */
  readonly mechanism: 'GSSAPI';
  /** The path of the keytab. */
  readonly keytab: string;
  /** The client's principal, such as `orders@EXAMPLE.ORG`. */
  readonly principal: string;
  /** The first part of the brokers' principal. Default: `kafka`. */
  readonly serviceName?: string | undefined;
}

/** How clients authenticate. For a mechanism that is not listed here, pass your own `SaslClient`. */
export type SaslOptions =
  | PasswordAuth
  | DelegationTokenAuth
  | OAuthTokenAuth
  | ClientCredentialsAuth
  | KerberosOptions
  | SaslClient;

const TOKEN_REQUESTS = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler';

export function createDialer(tls: TlsOptions | boolean | undefined): Dialer {
  if (tls === undefined || tls === false) return tcpDialer;
  const { ca, cert, key, passphrase, keyStore, trustStore, verifyHost = true } = tls === true ? {} : tls;
  if (keyStore !== undefined || trustStore !== undefined) {
    if (ca !== undefined || cert !== undefined || key !== undefined)
      throw new ConfigError('tls', null, '', 'tls: use either keyStore and trustStore, or ca, cert and key');
    return storeDialer(keyStore, trustStore, passphrase, verifyHost);
  }
  const pem = (value: string | Uint8Array): string =>
    typeof value === 'string' ? value : new TextDecoder().decode(value);
  const context = process.getBuiltinModule('node:tls').createSecureContext({
    ...(ca !== undefined && { ca: [ca].flat().map((one) => pem(one as string | Uint8Array)) }),
    ...(cert !== undefined && { cert: pem(cert) }),
    ...(key !== undefined && { key: pem(key) }),
    ...(passphrase !== undefined && { passphrase }),
  });
  return tlsDialer(() => ({ context, isHostVerified: verifyHost }));
}

function storeDialer(
  keyStore: StoreOptions | undefined,
  trustStore: StoreOptions | undefined,
  passphrase: string | undefined,
  verifyHost: boolean,
): Dialer {
  const properties = {
    'security.protocol': 'SSL',
    'ssl.keystore.location': keyStore?.path,
    'ssl.keystore.password': keyStore?.password,
    'ssl.keystore.type': keyStore?.type,
    'ssl.key.password': passphrase,
    'ssl.truststore.location': trustStore?.path,
    'ssl.truststore.password': trustStore?.password,
    'ssl.truststore.type': trustStore?.type,
    'ssl.endpoint.identification.algorithm': verifyHost ? undefined : '',
  };
  return clientSecurity(given(properties)).dialer;
}

function given(properties: Readonly<Record<string, string | undefined>>): Map<string, string> {
  return new Map(Object.entries(properties).filter((entry): entry is [string, string] => entry[1] !== undefined));
}

/** @throws ConfigError for an unknown mechanism, or a keytab without keys. */
export function createSaslClient(sasl: SaslOptions): SaslClient {
  if ('begin' in sasl) return sasl;
  if (sasl.mechanism === 'OAUTHBEARER') {
    if ('token' in sasl) return bearerClient(sasl.token);
    const { tokenEndpoint, clientId, clientSecret, scope } = sasl;
    const properties = {
      'sasl.login.callback.handler.class': TOKEN_REQUESTS,
      'sasl.oauthbearer.token.endpoint.url': tokenEndpoint,
      'sasl.oauthbearer.client.credentials.client.id': clientId,
      'sasl.oauthbearer.client.credentials.client.secret': clientSecret,
      'sasl.oauthbearer.scope': scope,
    };
    return oauthClient(given(properties));
  }

  if (sasl.mechanism === 'GSSAPI') {
    const { keytab, principal, serviceName = 'kafka' } = sasl;
    const options = new Map(Object.entries({ keyTab: keytab, principal }));
    return kerberosClient({ name: 'Krb5LoginModule', options }, serviceName);
  }

  const isToken = 'delegationToken' in sasl;
  const { username: user, password } = isToken ? tokenCredentials(sasl) : sasl;
  if (sasl.mechanism === 'PLAIN') return plainClient(user, password);

  const mechanism = scramMechanism(sasl.mechanism);
  if (mechanism === undefined)
    throw new ConfigError('sasl', sasl.mechanism, 'must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI');
  return scramClient({ mechanism, user, password, isToken, random: systemRandom });
}

function tokenCredentials({ delegationToken: { tokenId, hmac } }: DelegationTokenAuth): {
  username: string;
  password: string;
} {
  return { username: tokenId, password: typeof hmac === 'string' ? hmac : Buffer.from(hmac).toString('base64') };
}
