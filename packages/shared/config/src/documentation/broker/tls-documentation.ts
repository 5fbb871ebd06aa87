import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** TLS. */
export const tlsDocumentation = {
  'security.providers': 'Classes that register additional Java security providers, for example for other ciphers.',
  'ssl.allow.dn.changes': 'Whether a certificate replaced at runtime can have a different distinguished name.',
  'ssl.allow.san.changes': 'Whether a certificate replaced at runtime can have different subject alternative names.',
  'ssl.cipher.suites': 'Cipher suites allowed for TLS connections; empty allows the default suites.',
  'ssl.client.auth': 'Whether clients must (required), may (requested) or need not (none) present a certificate.',
  'ssl.enabled.protocols': 'TLS versions that connections can use.',
  'ssl.endpoint.identification.algorithm':
    'With https, the certificate of a server must match its host name; empty disables the check.',
  'ssl.engine.factory.class': 'Class that configures TLS instead of the other ssl configurations.',
  'ssl.key.password': 'Password of the private key.',
  'ssl.keymanager.algorithm': 'Algorithm of the Java key manager, which selects the certificate of the node.',
  'ssl.keystore.certificate.chain': 'Certificate of the node and its chain, as PEM text.',
  'ssl.keystore.key': 'Private key for the certificate of the node, as PEM text.',
  'ssl.keystore.location': 'Path of the file with the private key and certificate of the node.',
  'ssl.keystore.password': 'Password of the keystore file.',
  'ssl.keystore.type': 'Format of the keystore file: JKS, PKCS12 or PEM.',
  'ssl.principal.mapping.rules': 'Rules that map the distinguished name in a client certificate to a user name.',
  'ssl.protocol':
    'TLS version for which the Java TLS context is created; ssl.enabled.protocols sets the allowed versions.',
  'ssl.provider': 'Java security provider that implements TLS.',
  'ssl.secure.random.implementation': 'Algorithm of the Java random number generator for TLS.',
  'ssl.trustmanager.algorithm': 'Algorithm of the Java trust manager, which verifies the certificates of peers.',
  'ssl.truststore.certificates': 'Trusted certificates, as PEM text; a peer certificate must be signed by one of them.',
  'ssl.truststore.location': 'Path of the file with the trusted certificates.',
  'ssl.truststore.password': 'Password of the truststore file.',
  'ssl.truststore.type': 'Format of the truststore file: JKS, PKCS12 or PEM.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
