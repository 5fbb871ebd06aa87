/**
 * The types of the Kafka and KafkaNodePool resources, with only the fields that the operator reads. `field-support.ts`
 * lists all fields.
 */
import type { ConfigValues } from '../config-values.ts';
import { STRIMZI_API } from '../kinds.ts';
import { defineKind, type Resource, type StringMap } from '../objects.ts';
import type { ContainerTemplate, MetadataTemplate, PodTemplate, Probe } from '../templates.ts';

export type Role = 'broker' | 'controller';

/** The settings that control how a listener is exposed, either for bootstrapping or for one broker. */
export interface Exposure {
  readonly host?: string | undefined;
  readonly nodePort?: number;
  readonly loadBalancerIP?: string;
  readonly externalIPs?: readonly string[];
  readonly annotations?: StringMap;
  readonly labels?: StringMap;
}

export interface IpFamilies {
  readonly ipFamilyPolicy?: string;
  readonly ipFamilies?: readonly string[];
}

export interface ListenerConfiguration extends IpFamilies {
  readonly brokerCertChainAndKey?: { readonly secretName: string; readonly certificate: string; readonly key: string };
  readonly bootstrap?: Exposure & { readonly alternativeNames?: readonly string[] };
  readonly brokers?: readonly (Exposure & {
    readonly broker: number;
    readonly advertisedHost?: string;
    readonly advertisedPort?: number;
  })[];
  readonly class?: string;
  readonly externalTrafficPolicy?: string;
  readonly loadBalancerSourceRanges?: readonly string[];
  readonly allocateLoadBalancerNodePorts?: boolean;
  readonly createBootstrapService?: boolean;
  readonly finalizers?: readonly string[];
  readonly useServiceDnsDomain?: boolean;
  readonly maxConnections?: number;
  readonly maxConnectionCreationRate?: number;
  readonly preferredNodePortAddressType?: string;
  readonly publishNotReadyAddresses?: boolean;
  readonly perBrokerAnnotationsTemplate?: StringMap;
  readonly perBrokerLabelsTemplate?: StringMap;
  readonly hostTemplate?: string;
  readonly advertisedHostTemplate?: string;
  readonly advertisedPortTemplate?: string;
  readonly parentRefs?: readonly object[];
}

export interface Listener {
  readonly name: string;
  readonly port: number;
  readonly type: 'internal' | 'cluster-ip' | 'nodeport' | 'loadbalancer' | 'ingress' | 'route' | 'tlsroute';
  readonly tls: boolean;
  readonly authentication?: {
    readonly type: 'tls' | 'scram-sha-512' | 'custom';
    readonly sasl?: boolean;
    readonly listenerConfig?: ConfigValues;
  };
  readonly configuration?: ListenerConfiguration;
  readonly networkPolicyPeers?: readonly object[];
}

export interface NodeTemplate {
  readonly pod?: PodTemplate;
  readonly kafkaContainer?: ContainerTemplate;
  readonly perPodService?: MetadataTemplate;
  readonly perPodRoute?: MetadataTemplate;
  readonly perPodIngress?: MetadataTemplate;
  readonly persistentVolumeClaim?: MetadataTemplate;
}

interface ClusterTemplate extends NodeTemplate {
  readonly bootstrapService?: MetadataTemplate & IpFamilies;
  readonly brokersService?: MetadataTemplate & IpFamilies;
  readonly externalBootstrapService?: MetadataTemplate;
  readonly externalBootstrapRoute?: MetadataTemplate;
  readonly externalBootstrapIngress?: MetadataTemplate;
  readonly podDisruptionBudget?: MetadataTemplate & { readonly maxUnavailable?: number };
  readonly clusterCaCert?: MetadataTemplate;
  readonly serviceAccount?: MetadataTemplate;
}

export interface KafkaSection {
  readonly version?: string;
  readonly metadataVersion?: string;
  readonly image?: string;
  readonly listeners: readonly Listener[];
  readonly config?: ConfigValues;
  readonly authorization?: {
    readonly type: string;
    readonly authorizerClass?: string;
    readonly superUsers?: readonly string[];
    readonly supportsAdminApi?: boolean;
  };
  readonly rack?: { readonly type?: string; readonly topologyKey?: string; readonly envVarName?: string };
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly metricsConfig?: object;
  readonly logging?: { readonly type: string; readonly loggers?: StringMap };
  readonly template?: ClusterTemplate;
  readonly tieredStorage?: {
    readonly remoteStorageManager?: { readonly className?: string; readonly config?: ConfigValues };
  };
  readonly quotas?: {
    readonly type: string;
    readonly producerByteRate?: number;
    readonly consumerByteRate?: number;
    readonly requestPercentage?: number;
    readonly controllerMutationRate?: number;
  };
}

export interface CaSection {
  readonly generateCertificateAuthority?: boolean;
  readonly generateSecretOwnerReference?: boolean;
  readonly validityDays?: number;
  readonly renewalDays?: number;
  readonly certificateExpirationPolicy?: 'renew-certificate' | 'replace-key';
}

export interface KafkaSpec {
  readonly kafka: KafkaSection;
  readonly clusterCa?: CaSection;
  readonly clientsCa?: CaSection;
  readonly entityOperator?: object;
  readonly cruiseControl?: {
    readonly config?: ConfigValues;
    readonly autoRebalance?: readonly { readonly mode: 'add-brokers' | 'remove-brokers' }[];
  };
  readonly maintenanceTimeWindows?: readonly string[];
}

export interface ListenerStatus {
  readonly name: string;
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  readonly bootstrapServers: string;
  readonly certificates?: readonly string[] | undefined;
}

export interface KafkaStatus {
  readonly clusterId?: string | undefined;
  readonly listeners?: readonly ListenerStatus[];
  readonly kafkaVersion?: string | undefined;
  readonly kafkaMetadataVersion?: string | undefined;
  readonly kafkaNodePools?: readonly { readonly name: string }[];
  readonly operatorLastSuccessfulVersion?: string | undefined;
}

export interface Storage {
  readonly type: 'ephemeral' | 'persistent-claim' | 'jbod';
  readonly id?: number;
  readonly size?: string;
  readonly sizeLimit?: string;
  readonly class?: string;
  readonly selector?: StringMap;
  readonly volumeAttributesClass?: string;
  readonly deleteClaim?: boolean;
  readonly kraftMetadata?: 'shared';
  readonly volumes?: readonly Storage[];
}

export interface PoolSpec {
  readonly replicas: number;
  readonly roles: readonly Role[];
  readonly storage: Storage;
  readonly resources?: object;
  readonly template?: NodeTemplate;
}

export type KafkaResource = Resource<KafkaSpec, KafkaStatus>;
export type PoolResource = Resource<
  PoolSpec,
  { readonly nodeIds?: readonly number[]; readonly roles?: readonly Role[]; readonly clusterId?: string }
>;

export const KAFKA = defineKind<KafkaResource>(STRIMZI_API, 'Kafka');
export const POOL = defineKind<PoolResource>(STRIMZI_API, 'KafkaNodePool');
