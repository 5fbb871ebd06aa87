/**
 * Every package's layer and package group. `layers.ts` checks the imports of the repository against this table.
 *
 * A package imports only from lower layers. The server and the clients never import each other: they communicate only
 * through the Kafka protocol. Services depend on the clients, so that they work with any Kafka. Programs may use
 * everything.
 */

export interface Layer {
  readonly layer: number;
  /** The whole package obeys the rules of src/core: no waiting, no clock, no I/O. */
  readonly pure?: true;
  /**
   * Node modules that pure code may use besides node:buffer: codecs, and loading a native checksum or a large library
   * on demand.
   */
  readonly nodeModules?: readonly string[];
}

/** The layer of each package, keyed by its directory below packages/, which is `GROUP/NAME`. */
export const layers: Readonly<Record<string, Layer>> = {
  'shared/base': { layer: 0 },
  'shared/protocol': { layer: 1, pure: true },
  'shared/records': { layer: 1, pure: true, nodeModules: ['node:zlib', 'node:module'] },
  'shared/config': { layer: 1, pure: true },
  'shared/telemetry': { layer: 1 },
  'shared/threads': { layer: 1 },
  'shared/http-client': { layer: 1 },
  'shared/storage': { layer: 2 },
  'shared/schemas': { layer: 1, pure: true, nodeModules: ['node:module'] },
  'shared/security': { layer: 2 },
  'shared/object-store': { layer: 2 },
  'shared/connections': { layer: 3 },
  'shared/http': { layer: 3 },
  'shared/network': { layer: 4 },

  'server/log': { layer: 3 },
  'server/raft': { layer: 4 },
  'server/tiered': { layer: 4 },
  'server/metadata': { layer: 5, pure: true },
  'server/coordinator': { layer: 6, pure: true, nodeModules: ['node:module', 'node:vm'] },
  'server/broker': { layer: 7 },

  'clients/client': { layer: 4 },
  'clients/kafkajs': { layer: 5 },
  'clients/serde': { layer: 5 },
  'clients/streams': { layer: 5 },

  'services/service': { layer: 6 },
  'services/connector': { layer: 6 },
  'services/schema-registry': { layer: 7 },
  'services/gateway': { layer: 7 },
  'services/rebalancer': { layer: 7 },
  'services/connect-plugins': { layer: 7 },
  'services/data-files': { layer: 7 },
  'services/connect-http': { layer: 8 },
  'services/connect-iceberg': { layer: 8 },
  'services/connect-mirror': { layer: 8 },
  'services/connect-postgres': { layer: 8 },
  'services/connect-s3': { layer: 8 },
  'services/console': { layer: 8 },
  'services/operator': { layer: 8 },
  'services/connect': { layer: 9 },
  'services/replicator': { layer: 10 },

  'programs/command-line': { layer: 11 },
  'programs/testing': { layer: 11 },
  'programs/load': { layer: 11 },
  'programs/kafka-tools': { layer: 12 },
  'programs/cli': { layer: 13 },
  'programs/bench': { layer: 13 },
  'programs/sim': { layer: 13 },
};

/** Returns why the package in the directory `from` must not import the one in `to`, or undefined if it may. */
export function forbiddenImport(from: string, to: string): string | undefined {
  const importer = layers[from];
  const imported = layers[to];
  if (importer === undefined || imported === undefined) return undefined;
  if (!mayMeet(groupOf(from), groupOf(to))) return `${from} may not import from the package group of ${to}`;
  if (imported.layer < importer.layer) return undefined;
  return `${from} (layer ${importer.layer}) may not import ${to} (layer ${imported.layer})`;
}

const groupOf = (directory: string): string => directory.slice(0, directory.indexOf('/'));

function mayMeet(from: string, to: string): boolean {
  return from === 'programs' || from === to || to === 'shared' || (from === 'services' && to === 'clients');
}
