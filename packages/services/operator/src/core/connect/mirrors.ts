/**
 * Builds the workers and connectors of a KafkaMirrorMaker2. The connectors have the same names as with Strimzi, so that
 * they continue from the existing offsets.
 */
import { InvalidResourceError, type Notice } from '../conditions.ts';
import { toConfigStrings } from '../config-values.ts';
import { digestOf, type StringMap } from '../objects.ts';
import { buildSecurityConfig, prefixed, type Secrets } from '../workload/client.ts';
import { CONFIG_PATH, MAIN_FILE, type Workload } from '../workload/render.ts';
import type { ClientSpec } from '../workload/spec.ts';
import { buildConnector, type Connector } from './connector.ts';
import type { Mirror, MirrorResource } from './resources.ts';
import { allowedConfig, CONNECT_WORKERS, rackOf, workerProperties } from './workers.ts';

const CLASSES = { sourceConnector: 'MirrorSourceConnector', checkpointConnector: 'MirrorCheckpointConnector' } as const;

/** Mirror records as raw bytes. The workers' default converters would wrap each record in JSON. */
const AS_BYTES = Object.fromEntries(
  ['key', 'value', 'header'].map((part) => [
    `${part}.converter`,
    'org.apache.kafka.connect.converters.ByteArrayConverter',
  ]),
);

export const isMirrorConnector = (name: string): boolean => /->.*\.Mirror(Source|Checkpoint)Connector$/.test(name);

export const clustersOf = ({ spec }: MirrorResource): (ClientSpec & { alias: string })[] => [
  spec!.target,
  ...spec!.mirrors.map(({ source }) => source),
];

const fileOf = (alias: string): string => `cluster-${digestOf(alias)}.properties`;

/**
 * @throws InvalidResourceError if two clusters have the same alias.
 * @throws the errors of `buildSecurityConfig`.
 */
export function buildMirrorMaker(
  resource: MirrorResource,
  secrets: Secrets,
): { workload: Workload; connectors: Connector[] } {
  const spec = resource.spec!;
  const { target, mirrors } = spec;
  const clusters = clustersOf(resource);
  const twice = clusters.find(({ alias }, index) => clusters.findIndex((other) => other.alias === alias) < index);
  if (twice !== undefined)
    throw new InvalidResourceError(`Two clusters have the alias ${twice.alias}. Give each its own.`);

  const warnings: Notice[] = [];
  const files = Object.fromEntries(
    clusters.map((cluster) => [fileOf(cluster.alias), buildSecurityConfig(cluster, secrets)]),
  );

  // Connector configurations are stored in a Kafka topic, so they get config provider placeholders instead of keys and
  // passwords.
  const clientOf = (cluster: (typeof clusters)[number], found: Notice[]): StringMap => {
    const file = fileOf(cluster.alias);
    const security = Object.entries(files[file]!).map(([name, value]) => [
      name,
      /(protocol|type|mechanism)$/.test(name) ? value : `\${strimzifile:${CONFIG_PATH}/${file}:${name}}`,
    ]);
    return {
      ...allowedConfig(cluster, found),
      ...Object.fromEntries(security),
      alias: cluster.alias,
      'bootstrap.servers': cluster.bootstrapServers,
    };
  };

  const connectors = mirrors.flatMap((mirror) => {
    const clients = {
      ...prefixed('target.cluster.', clientOf(target, [])),
      ...prefixed('source.cluster.', clientOf(mirror.source, warnings)),
    };
    return Object.entries(CLASSES).flatMap(([field, type]) => {
      const own = mirror[field as keyof typeof CLASSES];
      if (own === undefined) return [];
      const config = { ...clients, ...rackOf(spec), ...toConfigStrings(own.config), ...patternsOf(mirror) };
      return [
        buildConnector(`${mirror.source.alias}->${target.alias}.${type}`, {
          ...own,
          class: `org.apache.kafka.connect.mirror.${type}`,
          config,
        }),
      ];
    });
  });

  const all = {
    ...files,
    // The connectors are part of this resource, so they may read all mounts and variables.
    [MAIN_FILE]: {
      'connector.allowed.paths': ['/mnt', ...Object.keys(files).map((file) => `${CONFIG_PATH}/${file}`)].join(),
      'config.providers.strimzienv.param.allowlist.pattern': '.*',
      ...workerProperties(spec, { ...target, config: { ...AS_BYTES, ...target.config } }, secrets, warnings),
    },
  };

  const workload = {
    ...CONNECT_WORKERS,
    suffix: 'mirrormaker2',
    type: 'kafka-mirror-maker-2',
    resource,
    spec,
    files: all,
    peers: [],
    warnings,
  };
  return { workload, connectors };
}

function patternsOf(mirror: Mirror): StringMap {
  const patterns = {
    topics: mirror.topicsPattern,
    'topics.exclude': mirror.topicsExcludePattern,
    groups: mirror.groupsPattern,
    'groups.exclude': mirror.groupsExcludePattern,
  };
  return Object.fromEntries(
    Object.entries(patterns).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
}
