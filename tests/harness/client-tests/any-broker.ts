/** What a test may do with a broker that can be Skarab or JVM Kafka, and the configuration of both. */
import { FAST_GROUPS } from '@skarab/client/testing';
import { CertificateAuthority } from '@skarab/network/testing';
import type { StoredMessage, TestTopic } from '@skarab/testing';
import type { AnyFaults } from './any-faults.ts';

export type Message = Pick<StoredMessage, 'partition' | 'offset' | 'key' | 'value' | 'headers'>;
export type Values = string | readonly string[];

/** The operations of `TestBroker` and `TestCluster` that ordinary clients can perform too. */
export interface AnyKafka {
  readonly bootstrapServers: string;
  createTopic(topic: TestTopic): Promise<void>;
  produce(topic: string, values: Values): Promise<unknown>;
  messages(topic: string): Promise<Message[]>;
  waitForMessages(topic: string, count: number): Promise<Message[]>;
  untilGroupStable(groupId: string): Promise<void>;
  untilConsumed(groupId: string): Promise<void>;
}

export interface AnyBroker extends AnyKafka {
  readonly port: number;
  addressOf(listener: keyof typeof LISTENERS): string;
}

/** Faults affect the clients of `bootstrapServers` and of the listener LOGIN. */
export interface FaultyBroker extends AnyBroker, AnyFaults {
  dropConnections(): void;
}

/** The additional listeners of the broker. All are bound to 127.0.0.1. */
export const LISTENERS = {
  LOGIN: { advertisedHost: '127.0.0.1' },
  SECURE: { advertisedHost: '127.0.0.1' },
  UNREACHABLE: { advertisedHost: '127.0.0.9' },
  NAMED: { advertisedHost: 'kafka.example' },
};

/** Returns the address at which a listener accepts connections, whatever it advertises. */
export function boundAddress(broker: AnyBroker, listener: keyof typeof LISTENERS): string {
  return broker.addressOf(listener).replace(/^.*:/, '127.0.0.1:');
}

/** Returns the configuration of a broker, and the CA certificate that clients of its listener SECURE must trust. */
export function newBrokerConfig(): { config: Record<string, string>; ca: string } {
  const ca = new CertificateAuthority('test CA');
  const { cert, key } = ca.issue('broker', ['127.0.0.1']);
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
  const plain = ['PLAINTEXT', 'CONTROLLER', 'UNREACHABLE', 'NAMED'].map((name) => `${name}:PLAINTEXT`);

  const config = {
    ...FAST_GROUPS,
    'group.share.min.heartbeat.interval.ms': '100',
    'group.share.heartbeat.interval.ms': '100',
    'group.min.session.timeout.ms': '1',
    'group.consumer.min.session.timeout.ms': '1',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'listener.security.protocol.map': [...plain, 'LOGIN:SASL_PLAINTEXT', 'SECURE:SASL_SSL'].join(),
    'delegation.token.secret.key': 'not so secret',
    'listener.name.login.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
    'listener.name.login.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    'listener.name.login.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";',
    'listener.name.login.scram-sha-256.sasl.jaas.config': scram,
    'listener.name.secure.sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.secure.scram-sha-512.sasl.jaas.config': scram,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.certificate.chain': cert.replaceAll('\n', ' '),
    'ssl.keystore.key': key.replaceAll('\n', ' '),
  };

  return { config, ca: ca.cert };
}
