/** The options of the kafkajs `Kafka` class, and their conversion to an underlying Skarab client. */
import type { ConnectionOptions } from 'node:tls';
import { Kafka, type KafkaOptions, type SaslOptions } from '@skarab/client';
import { tcpDialer } from '@skarab/connections';
import { ensure } from './checks.ts';
import { KafkaJSSASLAuthenticationError } from './errors.ts';
import { clientLogger, type Logger, type logCreator, type logLevel } from './logger.ts';
import { observedDialer } from './observed-dialer.ts';
import type { NetworkObserver } from './observed-requests.ts';
import { type AwsCredentials, awsSasl, type Mechanism, providedSasl } from './provided-sasl.ts';
import type { RetryOptions } from './retry.ts';
import { type ISocketFactory, socketDialer } from './socket-dialer.ts';

/** Returns the addresses of some brokers, as HOST:PORT. */
export type BrokersFunction = () => string[] | Promise<string[]>;

/** The result of `oauthBearerProvider`. `value` is the token. */
export interface OauthbearerProviderResponse {
  value: string;
}

/** The credentials for one of the built-in SASL mechanisms. */
export type SASLOptions =
  | { mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512'; username: string; password: string }
  | { mechanism: 'oauthbearer'; oauthBearerProvider: () => Promise<OauthbearerProviderResponse> }
  | ({ mechanism: 'aws' } & AwsCredentials);

/** The names of the built-in SASL mechanisms. */
export type SASLMechanism = SASLOptions['mechanism'];

/** The options of `new Kafka()`. */
export interface KafkaConfig {
  /** The bootstrap brokers as HOST:PORT, or a function that returns them. The client discovers the other brokers. */
  brokers: string[] | BrokersFunction;
  /** Encrypts connections: `true`, or the options of `tls.connect`. By default, connections are not encrypted. */
  ssl?: ConnectionOptions | boolean | undefined;
  /** How to authenticate. By default, connections do not use SASL. */
  sasl?: SASLOptions | Mechanism | undefined;
  /** The name of the application in the logs and quotas of brokers. Default: `kafkajs`. */
  clientId?: string | undefined;
  /** How long opening a connection may take, in milliseconds. Default: 1000. */
  connectionTimeout?: number | undefined;
  /** Ignored, because authentication must finish within `requestTimeout`. */
  authenticationTimeout?: number | undefined;
  /** Ignored, because connections reauthenticate by themselves before their session ends. */
  reauthenticationThreshold?: number | undefined;
  /** How long a request may take, in milliseconds. Default: 30000. */
  requestTimeout?: number | undefined;
  /** Ignored, because requests always have a timeout. */
  enforceRequestTimeout?: boolean | undefined;
  /** How failed calls are retried, unless a producer, consumer or admin client overrides it. */
  retry?: RetryOptions | undefined;
  /** Opens the sockets to brokers, for example through a proxy. Default: `net.connect` or `tls.connect`. */
  socketFactory?: ISocketFactory | undefined;
  /** The most detailed level that is logged. The environment variable KAFKAJS_LOG_LEVEL overrides it. Default: INFO. */
  logLevel?: logLevel | undefined;
  /** Replaces the default output of log entries, which is JSON on the console. */
  logCreator?: logCreator | undefined;
  /**
   * Replaces the network, the clock and the random generator, for simulations.
   * @internal
   */
  environment?: Pick<KafkaOptions, 'dialer' | 'clock' | 'random'> | undefined;
}

/**
 * Creates the client. `observe` is called with the events of its connections.
 *
 * @throws ConfigError
 * @throws KafkaJSNonRetriableError
 */
export function openKafka(config: KafkaConfig, logger: Logger, observe: NetworkObserver): Kafka {
  const { brokers, ssl, sasl, clientId = 'kafkajs', connectionTimeout = 1000, requestTimeout, socketFactory } = config;
  const { dialer = ssl || socketFactory ? socketDialer(ssl || undefined, socketFactory) : tcpDialer, ...environment } =
    { ...config.environment };
  const options: KafkaOptions = {
    ...environment,
    bootstrapServers:
      typeof brokers === 'function' ? async () => checkedBrokers(await brokers()) : checkedBrokers(brokers),
    clientId: String(clientId),
    connectionSetupTimeoutMs: connectionTimeout,
    requestTimeoutMs: requestTimeout,
    sasl: sasl ? saslOptions(sasl, logger) : undefined,
    logger: clientLogger(logger.namespace('Client')),
    dialer: observedDialer(dialer, clientId, observe),
  };
  return new Kafka(options);
}

function checkedBrokers(brokers: string[]): string[] {
  ensure(brokers, 'Failed to connect: brokers should not be null');
  ensure(brokers.length > 0, 'Failed to connect: brokers array is empty');
  for (const [index, broker] of [brokers].flat().entries())
    ensure(
      broker && typeof broker === 'string',
      `Failed to connect: broker at index ${index} is invalid "${typeof broker}"`,
    );
  return brokers;
}

/**
 * Converts the option `sasl`. Only its field `mechanism` decides which mechanism is used, because applications leave
 * the fields of other mechanisms in the object.
 */
function saslOptions(sasl: SASLOptions | Mechanism, logger: Logger): SaslOptions {
  const given = sasl as Partial<Mechanism & AwsCredentials & Record<'username' | 'password', string>> & {
    oauthBearerProvider?: () => Promise<OauthbearerProviderResponse>;
  };
  if (given.authenticationProvider) return providedSasl(sasl as Mechanism, logger);
  const mechanism = String(sasl.mechanism).toUpperCase();
  const { username, password, oauthBearerProvider } = given;
  if (mechanism === 'AWS') return awsSasl(sasl as AwsCredentials);
  if (mechanism === 'OAUTHBEARER') {
    if (!oauthBearerProvider)
      throw new KafkaJSSASLAuthenticationError('SASL OAUTHBEARER: Missing OAuth bearer token provider');
    return { mechanism, token: async () => (await oauthBearerProvider.call(sasl)).value };
  }
  if (mechanism !== 'PLAIN' && mechanism !== 'SCRAM-SHA-256' && mechanism !== 'SCRAM-SHA-512')
    throw new KafkaJSSASLAuthenticationError(`SASL ${mechanism} mechanism is not supported by the client`);
  if (username == null || password == null)
    throw new KafkaJSSASLAuthenticationError(`SASL ${mechanism}: Invalid username or password`);
  return { mechanism, username: String(username), password: String(password) };
}
