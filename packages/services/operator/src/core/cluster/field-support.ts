/** The support level of each field of Kafka and KafkaNodePool. */
import { type FieldSupportMap, ignored, nestedIn, rejected, supported } from '../field-support.ts';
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
  '{name,port,type,tls,networkPolicyPeers}': supported(),
  'authentication.{type,sasl}': supported(),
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
  'configuration.{ipFamilyPolicy,ipFamilies,useServiceDnsDomain,preferredNodePortAddressType,publishNotReadyAddresses}':
    supported(),
  'configuration.{maxConnections,maxConnectionCreationRate}': supported(),
};

const KAFKA_SECTION: FieldSupportMap = {
  version: supported(
    'Every image is Kafka 4.3.1. An older version of 4 causes a warning, and chooses the default of metadataVersion.',
  ),
  metadataVersion: supported('It is raised after all nodes run the new image, and never lowered.'),
  image: supported("It must be a Skarab image. A Strimzi image is replaced by the operator's own, with a warning."),
  ...nestedIn('listeners', LISTENER),
  config: supported(
    'Dynamic configurations are applied without a restart. An invalid value is rejected, and changes nothing.',
  ),
  'authorization.{type,superUsers,supportsAdminApi}': supported(),
  'authorization.authorizerClass': supported(
    "Kafka's StandardAuthorizer and the OpaAuthorizer. Others, such as KeycloakAuthorizer, are rejected.",
  ),
  'rack.{type,topologyKey,envVarName}': supported(),
  brokerRackInitImage: NO_INIT,
  [`{livenessProbe,readinessProbe}.${PROBE}`]: supported('The probes never interrupt log recovery.'),
  jvmOptions: NO_JVM,
  jmxOptions: NO_JMX,
  'metricsConfig.type': supported("Both types open port 9404, which has Skarab's metrics."),
  'metricsConfig.{valueFrom,values}': ignored('All metrics are served, without rules or filters.'),
  'logging.{type,loggers}': supported('Only the levels of loggers are read. A change restarts the nodes.'),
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
  'tieredStorage.{type,remoteStorageManager.className,remoteStorageManager.config}': supported(
    "Aiven's RemoteStorageManager is built in. Other classes are rejected.",
  ),
  'tieredStorage.remoteStorageManager.classPath': ignored('No Java class is loaded.'),
  'quotas.{type,producerByteRate,consumerByteRate,requestPercentage,controllerMutationRate}': supported(
    'The type kafka sets the default quotas of users. The type strimzi is rejected.',
  ),
  'quotas.{excludedPrincipals,minAvailableBytesPerVolume,minAvailableRatioPerVolume}': rejected(
    "Strimzi's quotas plugin is not available. Use the type kafka.",
  ),
};

export const KAFKA_FIELDS: FieldSupportMap = {
  ...nestedIn('kafka', KAFKA_SECTION),
  '{clusterCa,clientsCa}.{generateCertificateAuthority,generateSecretOwnerReference,validityDays,renewalDays,certificateExpirationPolicy}':
    supported(),
  maintenanceTimeWindows: supported('Certificates that still last for a day are only renewed in these windows.'),
  'entityOperator.{topicOperator,userOperator}.watchedNamespace': rejected(
    'A resource cannot reach into another namespace. Put topics and users beside their Kafka.',
  ),
  'entityOperator.userOperator.secretPrefix': rejected('The Secret of a user has the name of the user.'),
  'entityOperator.{topicOperator,userOperator}.{image,reconciliationIntervalMs,resources,livenessProbe,readinessProbe,logging,jvmOptions}':
    NO_POD,
  'entityOperator.{topicOperator.startupProbe,template}': NO_POD,
  'cruiseControl.autoRebalance.mode': supported(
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

const VOLUME = '{type,id,sizeLimit,class,selector,volumeAttributesClass,deleteClaim}';

export const POOL_FIELDS: FieldSupportMap = {
  '{replicas,roles}': supported('Brokers and controllers can be added and removed.'),
  [`storage.${VOLUME}`]: supported(),
  [`storage.volumes.${VOLUME}`]: supported('A JBOD volume can be added, and removed once it is empty.'),
  'storage.{size,volumes.size}': supported('It can only grow.'),
  'storage.{kraftMetadata,volumes.kraftMetadata}': supported('It cannot move to another volume later.'),
  resources: supported(),
  jvmOptions: NO_JVM,
  ...nestedIn('template', NODE_TEMPLATE),
};
