/** Skarab's own kinds KafkaSchemaRegistry and KafkaGateway, and Strimzi's KafkaBridge, which is unsupported. */
import { InvalidResourceError } from '../conditions.ts';
import { toConfigStrings } from '../config-values.ts';
import { type FieldSupportMap, nestedIn, rejected, supported } from '../field-support.ts';
import { STRIMZI_API } from '../kinds.ts';
import { defineKind, type Kind, type Resource } from '../objects.ts';
import { CONTAINER_FIELDS } from '../templates.ts';
import { buildSecurityConfig, prefixed, type Secrets } from './client.ts';
import { allowedHostsConfig, type Component, MAIN_FILE, type Workload } from './render.ts';
import { CLIENT_FIELDS, type ClientSpec, WORKLOAD_FIELDS, type WorkloadSpec } from './spec.ts';

export type ServiceResource = Resource<
  WorkloadSpec & ClientSpec & { readonly https?: boolean; readonly networkPolicyPeers?: readonly object[] }
>;

export interface ServiceKind extends Component {
  readonly kind: Kind<ServiceResource>;
  readonly bootstrapProperty: string;
  /** The prefix of the service's Kafka client properties, such as `kafkastore.`. */
  readonly clientPrefix: string;
}

const OWN_API = 'skarab.io/v1alpha1';

export const SCHEMA_REGISTRY: ServiceKind = {
  kind: defineKind(OWN_API, 'KafkaSchemaRegistry', 'kafkaschemaregistries'),
  suffix: 'schema-registry',
  type: 'schema-registry',
  command: 'schema-registry',
  port: 8081,
  bootstrapProperty: 'kafkastore.bootstrap.servers',
  clientPrefix: 'kafkastore.',
};

export const GATEWAY: ServiceKind = {
  kind: defineKind(OWN_API, 'KafkaGateway'),
  suffix: 'gateway',
  type: 'gateway',
  command: 'gateway',
  port: 8082,
  bootstrapProperty: 'bootstrap.servers',
  clientPrefix: 'client.',
};

export const SERVICE_FIELDS: FieldSupportMap = {
  ...WORKLOAD_FIELDS,
  ...CLIENT_FIELDS,
  ...nestedIn('template.container', CONTAINER_FIELDS),
  config: supported('The properties of the service. Pass secret ones as variables in template.container.env.'),
  https: supported('It needs ssl.keystore.* in config, and the store in a volume.'),
  networkPolicyPeers: supported('Without it, a service without authentication admits only the pods of its namespace.'),
};

export const BRIDGE = defineKind<Resource>(STRIMZI_API, 'KafkaBridge');

export const BRIDGE_FIELDS: FieldSupportMap = {
  '': rejected(
    `There is no HTTP bridge. A KafkaGateway of ${OWN_API} takes the same replicas, bootstrapServers, tls and authentication, and serves the API of Confluent's REST Proxy.`,
  ),
};

/**
 * @throws InvalidResourceError if `spec.config` has a property that the operator sets.
 * @throws the errors of `buildSecurityConfig`.
 */
export function serviceWorkload(service: ServiceKind, resource: ServiceResource, secrets: Secrets): Workload {
  const spec = resource.spec!;
  const own = {
    [service.bootstrapProperty]: spec.bootstrapServers,
    listeners: `${spec.https ? 'https' : 'http'}://0.0.0.0:${service.port}`,
    ...prefixed(service.clientPrefix, buildSecurityConfig(spec, secrets)),
  };
  const config = toConfigStrings(spec.config);
  const taken = Object.keys(config).find((name) => name in own || name === 'host.name');
  if (taken !== undefined) throw new InvalidResourceError(`The operator sets ${taken}. Remove it from spec.config.`);
  const hasAuthentication = !/^\s*(none)?\s*$/i.test(config['authentication.method'] ?? '');
  const files = {
    [MAIN_FILE]: { ...(!hasAuthentication && !spec.https && allowedHostsConfig(resource, service)), ...config, ...own },
  };
  const peers = spec.networkPolicyPeers ?? (hasAuthentication ? undefined : [{ podSelector: {} }]);
  return { ...service, resource, spec, files, https: spec.https, peers, warnings: [] };
}
