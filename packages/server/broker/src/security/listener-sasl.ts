/**
 * Creates the SASL authenticators of a listener from its configuration.
 *
 * As in Kafka, the configuration is read when the node starts; users with SCRAM credentials and delegation tokens come
 * from the current metadata.
 * Source: org.apache.kafka.common.network.SaslChannelBuilder.
 */
import { type Clock, ConfigError, type Logger, type Random } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import { type MetadataImage, type TokenHmac, tokenHmac } from '@skarab/metadata';
import {
  bearerExchange,
  KerberosLogin,
  plainExchange,
  SaslAuthenticator,
  type SaslExchange,
  type SaslMechanism,
  scramExchange,
  scramMechanism,
} from '@skarab/security';
import { bearerTokens } from './bearer-tokens.ts';
import { listenerOAuth, OAUTHBEARER } from './listener-oauth.ts';
import type { LoginContexts } from './login-contexts.ts';
import { plainUsers } from './plain-users.ts';
import { ScramAccounts } from './scram-accounts.ts';

export interface ListenerSaslOptions {
  readonly config: BrokerConfig;
  readonly logins: LoginContexts;
  /** Returns the current metadata. */
  readonly image: () => MetadataImage;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export const SUPPORTED_MECHANISMS = 'supported are PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and GSSAPI';

const NONCE_BYTES = 18;

/**
 * Returns a factory that creates an authenticator for each connection.
 *
 * @throws ConfigError if the listener's SASL configuration is invalid.
 */
export function listenerSasl(listener: string, options: ListenerSaslOptions): () => SaslAuthenticator {
  const { config, logger } = options;
  const own = config.forListener(listener);
  if (own.get('sasl.jaas.config') !== null)
    logger.warn({ listener }, 'sasl.jaas.config is ignored, because its name needs a prefix with the SASL mechanism');
  const names = own.get('sasl.enabled.mechanisms');
  if (names.length === 0) throw new ConfigError('sasl.enabled.mechanisms', '', 'No SASL mechanisms are enabled');

  const mechanisms = names.map((name): [string, SaslMechanism] => {
    const begin = exchanges(name, listener, options);
    const maxReauthMs =
      own.getForMechanism(name, 'connections.max.reauth.ms') ?? config.get('connections.max.reauth.ms');
    return [name, { maxReauthMs, begin }];
  });
  const settings = {
    mechanisms: new Map(mechanisms),
    maxReceiveBytes: own.get('sasl.server.max.receive.size'),
    failureDelayMs: config.get('connection.failed.authentication.delay.ms'),
  };
  return () => new SaslAuthenticator(settings);
}

/**
 * Returns a function that starts a SASL exchange with a client, using the mechanism `name`.
 *
 * @throws ConfigError if the mechanism is not supported.
 */
function exchanges(name: string, listener: string, options: ListenerSaslOptions): () => SaslExchange {
  const { config, logins, image, clock, random, logger } = options;
  const module = logins.moduleOf(config, listener, name);
  if (name === OAUTHBEARER) {
    const check = bearerTokens(listenerOAuth(config, listener, module, logins), clock, logger);
    return () => bearerExchange(check, () => clock.nowMs());
  }

  const own = config.forListener(listener);
  const handler = own.getForMechanism(name, 'sasl.server.callback.handler.class') ?? null;
  if (handler !== null)
    throw new ConfigError(
      'sasl.server.callback.handler.class',
      handler,
      'callback handlers cannot be loaded, so that credentials would not be checked',
    );

  if (name === 'GSSAPI') {
    const rules = own.get('sasl.kerberos.principal.to.local.rules');
    const { systemProperties } = logins;
    return new KerberosLogin(module, { systemProperties, clock, random, logger }).exchanges(rules);
  }

  if (name === 'PLAIN') {
    const isValid = plainUsers(module);
    return () => plainExchange(isValid);
  }

  const mechanism = scramMechanism(name);
  if (mechanism === undefined) throw new ConfigError('sasl.enabled.mechanisms', name, SUPPORTED_MECHANISMS);

  const hmac: TokenHmac | null = tokenHmac(config.get('delegation.token.secret.key'));
  const accounts = new ScramAccounts({ mechanism, image, tokenHmac: hmac, clock, random });
  const newNonce = (): string => Buffer.from(random.bytes(NONCE_BYTES)).toString('base64url');
  return () => scramExchange({ mechanism, newNonce, find: (...query) => accounts.find(...query) });
}
