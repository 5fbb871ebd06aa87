/** The support level of each field of Kafka and KafkaNodePool. */
import { KAFKA_VERSION } from '@skarab/base';
import { type FieldSupportMap, ignored, nestedIn, oneOf, rejected, supported } from '../field-support.ts';
import { CONTAINER_FIELDS, POD_FIELDS } from '../templates.ts';

const NO_JVM = ignored("There is no JVM. A node sizes its memory from the container's memory limit.");
const NO_JMX = ignored('There is no JMX. The metrics are at port 9404.');
const NO_POD = ignored('The operator does this work itself, so there is no such pod.');
const NO_INIT = ignored('Nodes have no init container: the operator gives each its rack and its address.');
const PROBE = '{initialDelaySeconds,timeoutSeconds,periodSeconds,successThreshold,failureThreshold}';

const NODE_TEMPLATE: FieldSupportMap = {
  ...nestedIn('pod', { ...POD_FIELDS, templatedVolumes: supported() }),
  ...nestedIn('kafkaContainer', CONTAINER_FIELDS),
  '{perPodService,perPodRoute,perPodIngress,persistentVolumeClaim}': supported(),
  initContainer: NO_INIT,
  podSet: ignored('There are no StrimziPodSets. The pods belong to the Kafka resource.'),
};

const LISTENER: FieldSupportMap = {
  '{name,port,tls,networkPolicyPeers}': supported(),
  type: oneOf('internal,cluster-ip,nodeport,loadbalancer,ingress,route,tlsroute'),
  'authentication.type': oneOf('tls,scram-sha-512,custom'),
  'authentication.sasl': supported(),
  'authentication.listenerConfig': supported(
    "Strimzi's OAuth callback handler is mapped to the built-in one. Other Java classes are rejected.",
  ),
  'configuration.brokerCertChainAndKey': supported('A changed Secret is noticed within seconds, and needs no restart.'),
  'configuration.bootstrap.{alternativeNames,host,nodePort,loadBalancerIP,annotations,labels,externalIPs}': supported(),
  'configuration.brokers.{broker,advertisedHost,advertisedPort,host,nodePort,loadBalancerIP,annotations,labels,externalIPs}':
    supported(),
  'configuration.{hostTemplate,advertisedHostTemplate,advertisedPortTemplate,perBrokerAnnotationsTemplate,perBrokerLabelsTemplate}':
    supported(),
  'configuration.{class,externalTrafficPolicy,loadBalancerSourceRanges,allocateLoadBalancerNodePorts,createBootstrapService,finalizers,parentRefs}':
    supported(),
  'configuration.{ipFamilyPolicy,ipFamilies,useServiceDnsDomain}': supported(),
  'configuration.preferredNodePortAddressType': oneOf('ExternalDNS,ExternalIP,InternalDNS,InternalIP,Hostname'),
  'configuration.publishNotReadyAddresses': supported(
    "Unlike in Strimzi, it is true by default for each broker's own Service, because a broker serves before it is ready.",
  ),
  'configuration.{maxConnections,maxConnectionCreationRate}': supported(),
};

const KAFKA_SECTION: FieldSupportMap = {
  version: supported(
    `Every image is Kafka ${KAFKA_VERSION}. An older version of 4 causes a warning, and chooses the default of metadataVersion.`,
  ),
  metadataVersion: supported('It is raised after all nodes run the new image, and never lowered.'),
  image: supported("It must be a Skarab image. A Strimzi image is replaced by the operator's own, with a warning."),
  ...nestedIn('listeners', LISTENER),
  config: supported(
    'Dynamic configurations are applied without a restart. An invalid value is rejected, and changes nothing.',
  ),
  'authorization.type': oneOf('simple,custom'),
  'authorization.{superUsers,supportsAdminApi}': supported(),
  'authorization.authorizerClass': supported(
    "Kafka's StandardAuthorizer and the OpaAuthorizer. Others, such as KeycloakAuthorizer, are rejected.",
  ),
  'rack.type': oneOf('topology-label,environment-variable'),
  'rack.{topologyKey,envVarName}': supported(),
  brokerRackInitImage: NO_INIT,
  [`{livenessProbe,readinessProbe}.${PROBE}`]: supported('The probes never interrupt log recovery.'),
  jvmOptions: NO_JVM,
  jmxOptions: NO_JMX,
  'metricsConfig.type': oneOf(
    'jmxPrometheusExporter,strimziMetricsReporter',
    "Both types open port 9404, which has Skarab's metrics.",
  ),
  'metricsConfig.{valueFrom,values}': ignored('All metrics are served, without rules or filters.'),
  'logging.type': oneOf('inline,external'),
  'logging.loggers': supported('Only the levels of loggers are read. A change restarts the nodes.'),
  'logging.valueFrom': ignored('Log4j configuration files are not read. Use the type inline.'),
  ...nestedIn('template', NODE_TEMPLATE),
  'template.{bootstrapService,brokersService,externalBootstrapService,externalBootstrapRoute,externalBootstrapIngress}':
    supported(),
  'template.{clusterCaCert,serviceAccount}': supported(),
  'template.podDisruptionBudget': supported(
    'At most one pod is evicted at a time, and only while no partition or quorum depends on it.',
  ),
  'template.jmxSecret': NO_JMX,
  'template.clusterRoleBinding': ignored('Nodes need no RBAC permissions, so there is no binding.'),
  'tieredStorage.type': oneOf('custom'),
  'tieredStorage.remoteStorageManager.{className,config}': supported(
    "Aiven's RemoteStorageManager is built in. Other classes are rejected.",
  ),
  'tieredStorage.remoteStorageManager.classPath': ignored('No Java class is loaded.'),
  'quotas.type': oneOf(
    'kafka,strimzi',
    'The type kafka sets the default quotas of users. The type strimzi is rejected.',
  ),
  'quotas.{producerByteRate,consumerByteRate,requestPercentage,controllerMutationRate}': supported(),
  'quotas.{excludedPrincipals,minAvailableBytesPerVolume,minAvailableRatioPerVolume}': rejected(
    "Strimzi's quotas plugin is not available. Use the type kafka.",
  ),
};

export const KAFKA_FIELDS: FieldSupportMap = {
  ...nestedIn('kafka', KAFKA_SECTION),
  '{clusterCa,clientsCa}.{generateCertificateAuthority,generateSecretOwnerReference,validityDays,renewalDays}':
    supported(),
  '{clusterCa,clientsCa}.certificateExpirationPolicy': oneOf('renew-certificate,replace-key'),
  maintenanceTimeWindows: supported('Certificates that still last for a day are only renewed in these windows.'),
  'entityOperator.{topicOperator,userOperator}.watchedNamespace': rejected(
    'It can only be the namespace of the Kafka. Put topics and users there.',
    (value, { metadata }) => value === metadata.namespace,
  ),
  'entityOperator.userOperator.secretPrefix': rejected('The Secret of a user has the name of the user.'),
  'entityOperator.{topicOperator,userOperator}.{image,reconciliationIntervalMs,resources,livenessProbe,readinessProbe,logging,jvmOptions}':
    NO_POD,
  'entityOperator.{topicOperator.startupProbe,template}': NO_POD,
  'cruiseControl.autoRebalance.mode': oneOf(
    'add-brokers,remove-brokers',
    'The built-in rebalancer moves replicas to new brokers, and off brokers that are being removed.',
  ),
  'cruiseControl.autoRebalance.template': ignored('Scaling uses the default goals.'),
  'cruiseControl.{image,resources,livenessProbe,readinessProbe,jvmOptions,logging,template,metricsConfig,apiUsers}':
    NO_POD,
  'cruiseControl.config': supported(
    'It has the [settings of the rebalancer](../rebalancer/settings.md). Other names cause a warning.',
  ),
  'cruiseControl.brokerCapacity': ignored('The rebalancer measures the capacity of disks itself.'),
  kafkaExporter: ignored('There is no such pod. The nodes serve consumer group offsets and lag at port 9404.'),
};

const VOLUME = '{id,sizeLimit,class,selector,volumeAttributesClass,deleteClaim}';

export const POOL_FIELDS: FieldSupportMap = {
  replicas: supported('Brokers and controllers can be added and removed.'),
  roles: oneOf('broker,controller'),
  'storage.type': oneOf('ephemeral,persistent-claim,jbod'),
  'storage.volumes.type': oneOf('ephemeral,persistent-claim'),
  [`storage.${VOLUME}`]: supported(),
  [`storage.volumes.${VOLUME}`]: supported('A JBOD volume can be added, and removed once it is empty.'),
  'storage.{size,volumes.size}': supported('It can only grow.'),
  'storage.{kraftMetadata,volumes.kraftMetadata}': oneOf('shared', 'It cannot move to another volume later.'),
  resources: supported(),
  jvmOptions: NO_JVM,
  ...nestedIn('template', NODE_TEMPLATE),
};
