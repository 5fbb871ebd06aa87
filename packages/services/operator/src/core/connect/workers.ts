/** The workers of a KafkaConnect or a KafkaMirrorMaker2. */
import { KAFKA_VERSION } from '@skarab/base';
import { InvalidResourceError, type Notice } from '../conditions.ts';
import { toConfigStrings } from '../config-values.ts';
import { isAnnotated, type KubeObject, type StringMap } from '../objects.ts';
import { buildSecurityConfig, prefixed, type Secrets } from '../workload/client.ts';
import { allowedHostsConfig, type Component, MAIN_FILE, type Workload } from '../workload/render.ts';
import { withConnectorAccess } from './connector-access.ts';
import type { Build, ConnectResource, GroupSpec, WorkersSpec } from './resources.ts';

export const CONNECT_WORKERS: Component = { suffix: 'connect', type: 'kafka-connect', command: 'connect', port: 8083 };
export const USES_RESOURCES = 'strimzi.io/use-connector-resources';

const RESERVED =
  /^(group\.id$|(config|offset|status)\.storage\.topic$|ssl\.|sasl\.|security\.|listeners|rest\.|host\.name$|bootstrap\.servers$|config\.providers\.strimzi\w*\.class$)/;
const TUNABLE = /^ssl\.(endpoint\.identification\.algorithm|cipher\.suites|protocol|enabled\.protocols)$/;
const PROVIDERS = { strimzienv: 'EnvVar', strimzifile: 'File', strimzidir: 'Directory' };
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
const FILE_CONNECTORS = /^connect-file\b/;
/** The file that Strimzi's example connector reads. The file connectors may use it even if no volume is mounted. */
const EXAMPLE_FILE = '/opt/kafka/LICENSE';
const BUILT_IN =
  /^(confluentinc-)?(debezium-connector-(postgres|jdbc)|kafka-connect-(jdbc|s3|(avro|protobuf|json-schema)-converter)|postgresql|connect-(file|mirror|transforms|json))($|-\d|\.)/;

/**
 * Returns the user's configurations without those that the operator manages itself, and adds a warning that names the
 * dropped ones.
 */
export function allowedConfig({ config }: Pick<GroupSpec, 'config'>, warnings: Notice[]): StringMap {
  const entries = Object.entries(toConfigStrings(config));
  const reserved = entries.map(([name]) => name).filter((name) => RESERVED.test(name) && !TUNABLE.test(name));
  // Reject the settings that enable authentication, although Strimzi silently drops them. Otherwise the user would
  // believe that the REST API requires authentication.
  const authenticationKey = reserved.find((name) =>
    /^rest\.extension\.classes$|^listeners\..*client\.auth$/.test(name),
  );
  if (authenticationKey !== undefined)
    throw new InvalidResourceError(
      `The workers' REST API cannot require authentication. A NetworkPolicy protects it. Remove ${authenticationKey}.`,
    );
  if (reserved.length > 0)
    warnings.push({
      reason: 'IgnoredField',
      message: `The operator sets these configurations itself: ${reserved.join(', ')}.`,
    });
  return Object.fromEntries(entries.filter(([name]) => !reserved.includes(name)));
}

export const rackOf = ({ rack }: WorkersSpec): StringMap =>
  rack?.envVarName ? { 'consumer.client.rack': `\${strimzienv:${rack.envVarName}}` } : {};

/**
 * Builds the worker configuration.
 *
 * @throws the errors of `buildSecurityConfig`.
 */
export function workerProperties(spec: WorkersSpec, group: GroupSpec, secrets: Secrets, warnings: Notice[]): StringMap {
  if (spec.version !== undefined && spec.version !== KAFKA_VERSION)
    warnings.push({
      reason: 'KafkaVersion',
      message: `The workers run Kafka ${KAFKA_VERSION}, and not ${spec.version}.`,
    });

  const config = allowedConfig(group, warnings);
  const security = buildSecurityConfig(group, secrets);
  const providers = Object.entries(PROVIDERS).map(([name, type]) => [
    `config.providers.${name}.class`,
    `org.apache.kafka.common.config.provider.${type}ConfigProvider`,
  ]);

  return Object.assign(
    { 'key.converter': JSON_CONVERTER, 'value.converter': JSON_CONVERTER, ...rackOf(spec) },
    ...['', 'producer.', 'consumer.', 'admin.'].map((prefix) => prefixed(prefix, security)),
    config,
    Object.fromEntries(providers),
    {
      'config.providers': [config['config.providers'] || [], Object.keys(PROVIDERS)].flat().join(),
      'bootstrap.servers': group.bootstrapServers,
      'group.id': group.groupId,
      'config.storage.topic': group.configStorageTopic,
      'offset.storage.topic': group.offsetStorageTopic,
      'status.storage.topic': group.statusStorageTopic,
      listeners: `http://0.0.0.0:${CONNECT_WORKERS.port}`,
    },
  );
}

/**
 * Checks the plugins in `spec.build`, and returns whether they include Kafka's file connectors.
 *
 * @throws InvalidResourceError if a plugin is not built in.
 */
function hasFileConnectors(build: Build | undefined): boolean {
  const artifacts = (build?.plugins ?? []).flatMap(({ name, artifacts: parts }) =>
    parts.map(({ artifact, url = '' }) => {
      const file = artifact ?? url.split('?')[0]!.split('/').at(-1)!;
      if (BUILT_IN.test(file)) return file;
      throw new InvalidResourceError(
        `The plugin ${name} needs ${file}, which is not built in, and Java cannot be loaded. Run it with Strimzi, or as an npm package.`,
        'UnsupportedField',
      );
    }),
  );
  return artifacts.some((file) => FILE_CONNECTORS.test(file));
}

export const usesConnectorResources = (connect: KubeObject): boolean => isAnnotated(connect, USES_RESOURCES);

/** @throws the errors of `buildSecurityConfig`. */
export function connectWorkload(resource: ConnectResource, secrets: Secrets): Workload {
  const spec = resource.spec!;
  const warnings: Notice[] = [];
  const usesFiles = hasFileConnectors(spec.build);
  const worker = withConnectorAccess(workerProperties(spec, spec, secrets, warnings), spec.template?.connectContainer);
  const files = {
    [MAIN_FILE]: {
      ...allowedHostsConfig(resource, CONNECT_WORKERS),
      ...(usesFiles && {
        'file.connectors.directory': [EXAMPLE_FILE, worker['connector.allowed.paths'] || []].flat().join(),
      }),
      ...worker,
    },
  };
  return {
    ...CONNECT_WORKERS,
    resource,
    spec,
    files,
    peers: usesConnectorResources(resource) ? [] : undefined,
    warnings,
  };
}
