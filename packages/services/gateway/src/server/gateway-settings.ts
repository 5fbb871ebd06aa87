import { choice, optionalChoice, restricting, secret, text } from '@skarab/config/settings';

/**
 * The settings of the gateway. The properties `client.*` are passed to all its Kafka clients without their prefix, and
 * `consumer.*`, `producer.*` and `admin.*` to the clients of one kind. For a registry with `https`,
 * `schema.registry.ssl.truststore.*` provides the CA certificate, and `schema.registry.ssl.keystore.*` and
 * `schema.registry.ssl.key.password` provide the gateway's client certificate.
 */
export const gatewaySettings = {
  /** Some brokers of the cluster, as HOST:PORT, separated by commas. */
  bootstrapServers: text('bootstrap.servers', 'localhost:9092'),
  /**
   * The base of the URLs in responses. Set it if the gateway is behind a proxy. By default, it follows from
   * `host.name`, or else from each request.
   */
  advertisedUrl: text('advertised.listeners', undefined),
  /** The schema registry with which records are serialized and deserialized. */
  registryUrl: text('schema.registry.url', undefined),
  /** The gateway's credentials for the schema registry, as USER:PASSWORD. */
  registryUser: secret(text('schema.registry.basic.auth.user.info', undefined)),
  /**
   * With `SASL`, the gateway authenticates to Kafka with each caller's password or token, using the mechanism in
   * `client.sasl.mechanism`.
   */
  propagation: restricting(choice('confluent.rest.auth.propagate.method', 'NONE', ['NONE', 'SASL'])),
  /**
   * The SASL mechanism for delegation tokens. The gateway uses a token to act for a caller whose credentials it does
   * not pass on to Kafka.
   */
  tokenMechanism: restricting(optionalChoice('delegation.token.mechanism', ['SCRAM-SHA-256', 'SCRAM-SHA-512'])),
  /** A JSON file with the webhooks to receive and to send. */
  webhooksFile: text('webhooks.file', undefined),
};
