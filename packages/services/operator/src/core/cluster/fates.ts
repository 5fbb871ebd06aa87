/** The support level of each field of Kafka and KafkaNodePool. */
import { below, type Fates, ignored, refused, works } from '../fates.ts';
import { CONTAINER_FATES, POD_FATES } from '../templates.ts';

const NO_JVM = ignored('There is no JVM. A node sizes its memory by the limit of its container.');
const NO_JMX = ignored('There is no JMX. The metrics are at port 9404.');
const NO_POD = ignored('The operator does this work itself, so there is no such pod.');
const NO_INIT = ignored('Nodes have no init container: the operator gives each its rack and its address.');
const PROBE = '{initialDelaySeconds,timeoutSeconds,periodSeconds,successThreshold,failureThreshold}';

const NODE_TEMPLATE: Fates = {
  ...below('pod', { ...POD_FATES, templatedVolumes: works() }),
  ...below('kafkaContainer', CONTAINER_FATES),
  '{perPodService,perPodRoute,perPodIngress,persistentVolumeClaim}': works(),
  initContainer: NO_INIT,
  podSet: ignored('There are no StrimziPodSets. The pods belong to the Kafka resource.'),
};

const LISTENER: Fates = {
  '{name,port,type,tls,networkPolicyPeers}': works(),
  'authentication.{type,sasl}': works(),
  'authentication.listenerConfig': works(
    "Strimzi's handler for OAuth is mapped to the built-in one. Other Java classes are refused.",
  ),
  'configuration.brokerCertChainAndKey': works('A changed Secret is noticed within seconds, and needs no restart.'),
  'configuration.bootstrap.{alternativeNames,host,nodePort,loadBalancerIP,annotations,labels,externalIPs}': works(),
  'configuration.brokers.{broker,advertisedHost,advertisedPort,host,nodePort,loadBalancerIP,annotations,labels,externalIPs}':
    works(),
  'configuration.{hostTemplate,advertisedHostTemplate,advertisedPortTemplate,perBrokerAnnotationsTemplate,perBrokerLabelsTemplate}':
    works(),
  'configuration.{class,externalTrafficPolicy,loadBalancerSourceRanges,allocateLoadBalancerNodePorts,createBootstrapService,finalizers,parentRefs}':
    works(),
  'configuration.{ipFamilyPolicy,ipFamilies,useServiceDnsDomain,preferredNodePortAddressType,publishNotReadyAddresses}':
    works(),
  'configuration.{maxConnections,maxConnectionCreationRate}': works(),
};

const KAFKA_SECTION: Fates = {
  version: works(
    'Every image is Kafka 4.3.1. An older version of 4 causes a warning, and chooses the default of metadataVersion.',
  ),
  metadataVersion: works('It is raised after all nodes run the new image, and never lowered.'),
  image: works("It must be an image of Skarab. One of Strimzi's is replaced by the operator's own, with a warning."),
  ...below('listeners', LISTENER),
  config: works('What Kafka can change while it runs needs no restart. A value that it would refuse changes nothing.'),
  'authorization.{type,superUsers,supportsAdminApi}': works(),
  'authorization.authorizerClass': works(
    "Kafka's StandardAuthorizer and the OpaAuthorizer. Others, such as KeycloakAuthorizer, are refused.",
  ),
  'rack.{type,topologyKey,envVarName}': works(),
  brokerRackInitImage: NO_INIT,
  [`{livenessProbe,readinessProbe}.${PROBE}`]: works('No probe ends a recovery.'),
  jvmOptions: NO_JVM,
  jmxOptions: NO_JMX,
  'metricsConfig.type': works("Both types open port 9404, which has Skarab's metrics."),
  'metricsConfig.{valueFrom,values}': ignored('All metrics are served, without rules or filters.'),
  'logging.{type,loggers}': works('Only the levels of loggers are read. A change restarts the nodes.'),
  'logging.valueFrom': ignored('Files of Log4j are not read. Use the type inline.'),
  ...below('template', NODE_TEMPLATE),
  'template.{bootstrapService,brokersService,externalBootstrapService,externalBootstrapRoute,externalBootstrapIngress}':
    works(),
  'template.{clusterCaCert,serviceAccount}': works(),
  'template.podDisruptionBudget': works('At most one pod is evicted at a time, and only while Kafka can spare it.'),
  'template.jmxSecret': NO_JMX,
  'template.clusterRoleBinding': ignored('Nodes need no rights in Kubernetes, so there is no binding.'),
  'tieredStorage.{type,remoteStorageManager.className,remoteStorageManager.config}': works(
    "Aiven's RemoteStorageManager is built in. Other classes are refused.",
  ),
  'tieredStorage.remoteStorageManager.classPath': ignored('No Java class is loaded.'),
  'quotas.{type,producerByteRate,consumerByteRate,requestPercentage,controllerMutationRate}': works(
    'The type kafka sets the default quotas of users. The type strimzi is refused.',
  ),
  'quotas.{excludedPrincipals,minAvailableBytesPerVolume,minAvailableRatioPerVolume}': refused(
    "Strimzi's plugin for quotas is missing. Use the type kafka.",
  ),
};

export const KAFKA_FATES: Fates = {
  ...below('kafka', KAFKA_SECTION),
  '{clusterCa,clientsCa}.{generateCertificateAuthority,generateSecretOwnerReference,validityDays,renewalDays,certificateExpirationPolicy}':
    works(),
  maintenanceTimeWindows: works('Certificates that still last for a day are only renewed in these windows.'),
  'entityOperator.{topicOperator,userOperator}.watchedNamespace': refused(
    'A resource cannot reach into another namespace. Put topics and users beside their Kafka.',
  ),
  'entityOperator.userOperator.secretPrefix': refused('The Secret of a user has the name of the user.'),
  'entityOperator.{topicOperator,userOperator}.{image,reconciliationIntervalMs,resources,livenessProbe,readinessProbe,logging,jvmOptions}':
    NO_POD,
  'entityOperator.{topicOperator.startupProbe,template}': NO_POD,
  'cruiseControl.autoRebalance.mode': works('The built-in rebalancer fills new brokers, and empties those that leave.'),
  'cruiseControl.autoRebalance.template': ignored('Scaling uses the default goals.'),
  'cruiseControl.{image,resources,livenessProbe,readinessProbe,jvmOptions,logging,template,metricsConfig,apiUsers}':
    NO_POD,
  'cruiseControl.config': works(
    'It has the [settings of the rebalancer](../rebalancer/settings.md). Other names cause a warning.',
  ),
  'cruiseControl.brokerCapacity': ignored('The rebalancer measures the capacity of disks itself.'),
  kafkaExporter: ignored('There is no such pod. The nodes serve the offsets and the lag of groups at port 9404.'),
};

const VOLUME = '{type,id,sizeLimit,class,selector,volumeAttributesClass,deleteClaim}';

export const POOL_FATES: Fates = {
  '{replicas,roles}': works('Brokers and controllers can be added and removed.'),
  [`storage.${VOLUME}`]: works(),
  [`storage.volumes.${VOLUME}`]: works('A volume of JBOD can be added, and removed once it is empty.'),
  'storage.{size,volumes.size}': works('It can only grow.'),
  'storage.{kraftMetadata,volumes.kraftMetadata}': works('It cannot move to another volume later.'),
  resources: works(),
  jvmOptions: NO_JVM,
  ...below('template', NODE_TEMPLATE),
};
