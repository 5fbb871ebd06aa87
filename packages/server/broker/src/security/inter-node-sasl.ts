/**
 * The credentials with which a node authenticates to the listeners of other nodes.
 *
 * The credentials are options of the same JAAS login module that configures this node's own listener. If they are
 * missing, connections to other nodes fail, but the node still starts, because a single node needs no
 * credentials. Source: org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler, PlainLoginModule,
 * ScramLoginModule.
 */
import { type Clock, ConfigError, type Logger, type Random, StateError } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import {
  bearerLogin,
  KerberosLogin,
  type LoginModule,
  plainClient,
  type SaslClient,
  scramClient,
  scramMechanism,
} from '@skarab/security';
import { listenerOAuth, OAUTHBEARER } from './listener-oauth.ts';
import { SUPPORTED_MECHANISMS } from './listener-sasl.ts';
import type { LoginContexts } from './login-contexts.ts';

/** The nodes that a node connects to. */
export type Peers = 'brokers' | 'controllers';

interface InterNodeSaslOptions {
  readonly config: BrokerConfig;
  readonly logins: LoginContexts;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Returns the SASL settings with which this node authenticates to its peers, or undefined if their listeners do not use
 * SASL.
 *
 * @throws ConfigError if the SASL configuration is invalid.
 */
export function interNodeSasl(
  peers: Peers,
  { config, logins, clock, random, logger }: InterNodeSaslOptions,
): SaslClient | undefined {
  const { listeners } = config;
  const [controllerName = ''] = listeners.controllerNames;
  const [listener, protocol, mechanism] =
    peers === 'brokers'
      ? [listeners.interBroker.name, listeners.interBroker.securityProtocol, 'sasl.mechanism.inter.broker.protocol']
      : [controllerName, listeners.securityProtocols.get(controllerName), 'sasl.mechanism.controller.protocol'];
  if (protocol?.startsWith('SASL') !== true) return undefined;

  const name = config.get(mechanism as 'sasl.mechanism.controller.protocol');
  const module = logins.moduleOf(config, listener, name);
  if (name === OAUTHBEARER) {
    return bearerLogin(listenerOAuth(config, listener, module, logins), { clock, random, logger });
  }

  if (name === 'GSSAPI') {
    const { systemProperties } = logins;
    const serviceName = config.forListener(listener).get('sasl.kerberos.service.name');
    return new KerberosLogin(module, { systemProperties, clock, random, logger }).client(serviceName);
  }

  return clientOf(name, mechanism, module, random);
}

function clientOf(name: string, option: string, module: LoginModule | undefined, random: Random): SaslClient {
  const user = module?.options.get('username');
  const password = module?.options.get('password');
  const mechanism = scramMechanism(name);
  if (mechanism === undefined && name !== 'PLAIN') throw new ConfigError(option, name, SUPPORTED_MECHANISMS);
  if (user === undefined || password === undefined) return withoutCredentials(name);
  if (mechanism === undefined) return plainClient(user, password);
  const isToken = module?.options.get('tokenauth')?.toLowerCase() === 'true';
  return scramClient({ mechanism, user, password, isToken, random });
}

function withoutCredentials(mechanism: string): SaslClient {
  const text = `the login module for ${mechanism} has no username and password for connections to other nodes`;
  return { mechanism, begin: () => ({ respond: () => Promise.reject(new StateError(text)) }) };
}
