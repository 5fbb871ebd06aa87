export { ForwardingError, forwardRequest, sendToNode } from './forwarding.ts';
export { GroupWorker, type WorkerRole } from './group-worker.ts';
export { type InternalTopic, type PreparedTopic, prepareTopic, readTopicConfig } from './internal-topic.ts';
export { KafkaHealth } from './kafka-health.ts';
export { OnDemand } from './on-demand.ts';
export { PropertyCatalogue } from './property-catalogue.ts';
export { Service, type ServiceContext, type ServiceLogic, type ServiceOptions } from './service.ts';
export type { ServiceCode, ServiceDefinition, ServiceEnvironment } from './start-service.ts';
export { LostRecordsError, TopicLog } from './topic-log.ts';
