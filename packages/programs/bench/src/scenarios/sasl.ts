/** Scenarios for SASL authentication: connections that are opened, authenticated and closed. */
import { freePort, HOST } from '../systems/node-files.ts';
import { Server } from '../systems/server.ts';
import type { ServerKind } from '../systems/server-kind.ts';
import { CONNECTIONS, connectionScenario } from './connections.ts';
import type { LoadScenario } from './scenario.ts';
import { createUser, PASSWORD, USER } from './scram-user.ts';

const MODULES = 'org.apache.kafka.common.security';

const WITH_LOGINS: ServerKind = {
  async create(system, workDirectory) {
    const port = await freePort();
    const server = await Server.create(system, workDirectory, 1, (listeners) => ({
      listeners: `${listeners},SECURED://${HOST}:${port}`,
      'advertised.listeners': `${listeners},SECURED://${HOST}:${port}`,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURED:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'listener.name.secured.plain.sasl.jaas.config': `${MODULES}.plain.PlainLoginModule required user_${USER}="${PASSWORD}";`,
      'listener.name.secured.scram-sha-256.sasl.jaas.config': `${MODULES}.scram.ScramLoginModule required;`,
    }));
    server.securedAccess = { bootstrap: `${HOST}:${port}`, user: USER, password: PASSWORD };
    return server;
  },
  prepare: (server) => createUser(server.client),
};

function loginsWith(mechanism: 'PLAIN' | 'SCRAM-SHA-256', name: string): LoadScenario {
  const about = `Authentication with ${mechanism} over ${CONNECTIONS} connections at a time; each request is one authenticated connection.`;
  return connectionScenario('logins', { mechanism }, { name, about, server: WITH_LOGINS });
}

export const saslScenarios: readonly LoadScenario[] = [
  loginsWith('PLAIN', 'sasl-logins-plain'),
  loginsWith('SCRAM-SHA-256', 'sasl-logins-scram'),
];
