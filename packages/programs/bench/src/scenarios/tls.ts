/**
 * Loads over TLS, without and with SASL: throughput and latency with the official client, and handshakes. Compare them
 * with the scenarios produce-1k, consume-1k and open-loop-2k.
 */
import { writeFile } from 'node:fs/promises';
import { CertificateAuthority } from '@skarab/network/testing';
import { freePort, HOST, type Properties } from '../systems/node-files.ts';
import { Server } from '../systems/server.ts';
import type { ServerKind } from '../systems/server-kind.ts';
import { CONNECTIONS, connectionScenario } from './connections.ts';
import type { LoadScenario } from './scenario.ts';
import { createUser, PASSWORD, USER } from './scram-user.ts';
import { variantOf } from './variant.ts';

const SCRAM = {
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'listener.name.secured.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
};

/**
 * Returns a server with a secured listener for clients. Several nodes also use TLS for replication and the quorum.
 * `additional` returns further properties for each node.
 */
export function securedServer(
  protocol: 'SSL' | 'SASL_SSL',
  size = 1,
  additional?: () => Promise<Properties>,
): ServerKind {
  return {
    async create(system, workDirectory) {
      const ca = new CertificateAuthority('benchmark');
      const { cert, key } = ca.issue('broker', [HOST]);
      const inline = (pem: string): string => pem.trim().replaceAll('\n', ' ');
      const addresses: string[] = [];

      const server = await Server.create(system, workDirectory, size, async (listeners) => {
        const address = `${HOST}:${await freePort()}`;
        addresses.push(address);
        return {
          listeners: `${listeners},SECURED://${address}`,
          'advertised.listeners': `${listeners},SECURED://${address}`,
          'listener.security.protocol.map': `CONTROLLER:${size > 1 ? 'SSL' : 'PLAINTEXT'},PLAINTEXT:PLAINTEXT,SECURED:${protocol}`,
          ...(protocol === 'SASL_SSL' && SCRAM),
          ...(await additional?.()),
          'ssl.keystore.type': 'PEM',
          'ssl.keystore.key': inline(key),
          'ssl.keystore.certificate.chain': inline(cert),
          ...(size > 1 && {
            'inter.broker.listener.name': 'SECURED',
            'ssl.truststore.type': 'PEM',
            'ssl.truststore.certificates': inline(ca.cert),
          }),
        };
      });

      const caFile = `${server.nodes[0]!.dataDir}-ca.pem`;
      await writeFile(caFile, ca.cert);
      const credentials = protocol === 'SASL_SSL' && { user: USER, password: PASSWORD };
      server.securedAccess = { bootstrap: addresses.join(','), caFile, ...credentials };
      return server;
    },
    ...(protocol === 'SASL_SSL' && { prepare: (server: Server) => createUser(server.client) }),
  };
}

export const TLS = securedServer('SSL');
const SASL = securedServer('SASL_SSL');
const LOADS = ['produce-1k', 'consume-1k', 'open-loop-2k'];

export const tlsScenarios: readonly LoadScenario[] = [
  ...[...LOADS, 'closed-loop'].map((name) => variantOf(name, 'tls', TLS, 'Over TLS 1.3.')),
  connectionScenario(
    'handshakes',
    {},
    {
      name: 'tls-handshakes',
      about: `TLS 1.3 handshakes with a P-256 key over ${CONNECTIONS} connections at a time, without resumption; each request is one.`,
      server: TLS,
    },
  ),
  ...LOADS.map((name) => variantOf(name, 'sasl', SASL, 'Over TLS 1.3 with SCRAM-SHA-256 authentication.')),
];
