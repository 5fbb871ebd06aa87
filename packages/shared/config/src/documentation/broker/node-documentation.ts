import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** Roles, startup and shutdown, authorization, topic defaults, and metrics. */
export const nodeDocumentation = {
  'alter.config.policy.class.name': 'Class that validates configuration changes and can reject them.',
  'authorizer.class.name': 'Class that authorizes requests; if empty, every request is allowed.',
  'auto.create.topics.enable': 'Whether a missing topic is created when a client requests its metadata.',
  'background.threads': 'Threads for background tasks such as deleting files.',
  'broker.heartbeat.interval.ms': 'Milliseconds between heartbeats from the broker to the controller.',
  'broker.id': 'Older name of node.id; if both are set, they must be equal.',
  'broker.rack': 'Rack or zone of the broker; the replicas of a partition are spread over as many racks as possible.',
  'broker.session.timeout.ms': 'Milliseconds without a heartbeat after which the controller fences a broker.',
  'config.providers': `Names of the providers that resolve references such as \${env:PASSWORD} in configuration values.`,
  'controlled.shutdown.enable':
    'Whether the broker transfers leadership of its partitions to other brokers before it shuts down.',
  'create.topic.policy.class.name': 'Class that validates new topics and can reject them.',
  'default.replication.factor': 'Replicas per partition of a new topic if its creator sets no replication factor.',
  'delete.topic.enable': 'Whether clients can delete topics.',
  'initial.broker.registration.timeout.ms':
    'Milliseconds that a starting broker waits to be registered by the controller before startup fails.',
  'kafka.metrics.polling.interval.secs': 'Seconds between reports to the classes in kafka.metrics.reporters.',
  'kafka.metrics.reporters': 'Classes that export the metrics kept in the older Yammer library.',
  'metric.reporters': 'Classes that export the metrics of the node.',
  'metrics.num.samples': 'Number of time windows that a rate or average covers.',
  'metrics.recording.level': 'Most detailed level of metrics to record: INFO, DEBUG or TRACE.',
  'metrics.sample.window.ms': 'Milliseconds per time window of a metric.',
  'node.id': 'Number that identifies the node; it must be unique in the cluster.',
  'num.io.threads':
    'The most threads that validate compressed batches on a node with four cores or more, where they start when the load needs them.',
  'num.partitions': 'Number of partitions of a new topic if its creator does not set it.',
  'process.roles': 'Roles of the node: broker, controller, or both.',
  'server.max.startup.time.ms': 'Maximum milliseconds for startup; a node that takes longer fails to start.',
  'telemetry.max.bytes': 'Maximum bytes of metrics in one report from a client.',
  'unstable.api.versions.enable': 'Whether the node serves request versions that are not final and may still change.',
  'unstable.feature.versions.enable':
    'Whether the node supports feature versions that are not final and may still change.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
