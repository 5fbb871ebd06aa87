/**
 * The spec fields that are common to the resources whose pods are Kafka clients: Connect, MirrorMaker, the schema
 * registry and the gateway.
 */
import type { IpFamilies } from '../cluster/resources.ts';
import type { ConfigValues } from '../config-values.ts';
import { type FieldSupportMap, ignored, nestedIn, oneOf, rejected, supported } from '../field-support.ts';
import { defineKind, type KubeObject, type StringMap } from '../objects.ts';
import {
  type ContainerTemplate,
  type MetadataTemplate,
  POD_FIELDS,
  type PodTemplate,
  type Probe,
} from '../templates.ts';

/** The address of a Kafka cluster, and the TLS settings and credentials for it. */
export interface ClientSpec {
  readonly bootstrapServers: string;
  readonly tls?: {
    readonly trustedCertificates?: readonly {
      readonly secretName: string;
      readonly certificate?: string;
      readonly pattern?: string;
    }[];
  };
  readonly authentication?: {
    readonly type: 'tls' | 'scram-sha-256' | 'scram-sha-512' | 'plain' | 'custom';
    readonly certificateAndKey?: { readonly secretName: string; readonly certificate: string; readonly key: string };
    readonly username?: string;
    readonly passwordSecret?: { readonly secretName: string; readonly password: string };
    readonly sasl?: boolean;
    readonly config?: ConfigValues;
  };
  readonly config?: ConfigValues;
}

export interface WorkloadSpec {
  readonly replicas: number;
  readonly image?: string;
  readonly resources?: object;
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly logging?: { readonly loggers?: StringMap };
  readonly template?: {
    readonly pod?: PodTemplate;
    readonly container?: ContainerTemplate;
    readonly connectContainer?: ContainerTemplate;
    readonly podSet?: MetadataTemplate;
    readonly apiService?: MetadataTemplate & IpFamilies;
    readonly headlessService?: MetadataTemplate & IpFamilies;
    readonly podDisruptionBudget?: MetadataTemplate & { readonly maxUnavailable?: number };
    readonly serviceAccount?: MetadataTemplate;
  };
}

export interface StatefulSet extends KubeObject {
  readonly status?: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly readyReplicas?: number;
    readonly updatedReplicas?: number;
  };
}

export const STATEFUL_SET = defineKind<StatefulSet>('apps/v1', 'StatefulSet');

export const CLIENT_FIELDS: FieldSupportMap = {
  bootstrapServers: supported(),
  'tls.trustedCertificates.{secretName,certificate,pattern}': supported('A changed Secret restarts the pods.'),
  'authentication.type': oneOf('tls,scram-sha-256,scram-sha-512,plain,custom'),
  'authentication.{certificateAndKey,username,passwordSecret,sasl}': supported('A changed Secret restarts the pods.'),
  'authentication.config': supported(
    "Strimzi's OAuth callback handler with a client secret is mapped to the built-in one. Other Java classes are rejected.",
  ),
};

export const WORKLOAD_FIELDS: FieldSupportMap = {
  '{replicas,resources,livenessProbe,readinessProbe}': supported(),
  image: supported("It must be a Skarab image. A Strimzi image is replaced by the operator's own, with a warning."),
  'logging.type': oneOf('inline,external'),
  'logging.loggers': supported('Only rootLogger.level is read.'),
  'logging.valueFrom': ignored('Log4j configuration files are not read. Use the type inline.'),
  ...nestedIn('template.pod', {
    ...POD_FIELDS,
    templatedVolumes: rejected('All pods have the same volumes. Use volumes.'),
  }),
  'template.podSet': supported('It applies to the StatefulSet.'),
  'template.{apiService,headlessService,podDisruptionBudget,serviceAccount}': supported(),
};
