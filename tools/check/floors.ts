/**
 * Every package's floor and tower. `layers.ts` checks the imports of the repository against this table.
 *
 * A package imports only from lower floors. The towers of the server and the clients never import each other: they meet on the wire. Services
 * stand on the clients, so that they work with any Kafka. Programs may use everything.
 */

export interface Place {
  readonly floor: number;
  /** The whole package obeys the rules of src/core: no waiting, no clock, no I/O. */
  readonly pure?: true;
  /** Node modules that pure code may use besides node:buffer: codecs, and loading a native checksum or a large library on demand. */
  readonly nodeModules?: readonly string[];
}

/** By directory below packages/, which is `TOWER/NAME`. */
export const floors: Readonly<Record<string, Place>> = {
  'shared/base': { floor: 0 },
  'shared/protocol': { floor: 1, pure: true },
  'shared/records': { floor: 1, pure: true, nodeModules: ['node:zlib', 'node:module'] },
  'shared/config': { floor: 1, pure: true },
  'shared/telemetry': { floor: 1 },
  'shared/threads': { floor: 1 },
  'shared/http-client': { floor: 1 },
  'shared/storage': { floor: 2 },
  'shared/schemas': { floor: 1, pure: true, nodeModules: ['node:module'] },
  'shared/security': { floor: 2 },
  'shared/object-store': { floor: 2 },
  'shared/network': { floor: 3 },
  'shared/connections': { floor: 3 },
  'shared/http': { floor: 3 },

  'server/log': { floor: 3 },
  'server/raft': { floor: 4 },
  'server/tiered': { floor: 4 },
  'server/metadata': { floor: 5, pure: true },
  'server/coordinator': { floor: 6, pure: true, nodeModules: ['node:module', 'node:vm'] },
  'server/broker': { floor: 7 },

  'clients/client': { floor: 4 },
  'clients/kafkajs': { floor: 5 },
  'clients/serde': { floor: 5 },
  'clients/streams': { floor: 5 },

  'services/service': { floor: 6 },
  'services/connector': { floor: 6 },
  'services/schema-registry': { floor: 7 },
  'services/gateway': { floor: 7 },
  'services/rebalancer': { floor: 7 },
  'services/connect-plugins': { floor: 7 },
  'services/connect-http': { floor: 8 },
  'services/connect-mirror': { floor: 8 },
  'services/connect-postgres': { floor: 8 },
  'services/connect-s3': { floor: 8 },
  'services/console': { floor: 8 },
  'services/operator': { floor: 8 },
  'services/connect': { floor: 9 },
  'services/replicator': { floor: 10 },

  'programs/command-line': { floor: 11 },
  'programs/testing': { floor: 11 },
  'programs/load': { floor: 11 },
  'programs/kafka-tools': { floor: 12 },
  'programs/cli': { floor: 13 },
  'programs/bench': { floor: 13 },
  'programs/sim': { floor: 13 },
};

/** Returns why the package in the directory `from` must not import the one in `to`, or undefined if it may. */
export function forbiddenImport(from: string, to: string): string | undefined {
  const [here, there] = [floors[from], floors[to]];
  if (here === undefined || there === undefined) return undefined;
  if (!mayMeet(towerOf(from), towerOf(to))) return `${from} may not import from the tower of ${to}`;
  if (there.floor < here.floor) return undefined;
  return `${from} (floor ${here.floor}) may not import ${to} (floor ${there.floor})`;
}

const towerOf = (directory: string): string => directory.slice(0, directory.indexOf('/'));

function mayMeet(from: string, to: string): boolean {
  return from === 'programs' || from === to || to === 'shared' || (from === 'services' && to === 'clients');
}
