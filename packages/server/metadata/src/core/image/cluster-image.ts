/**
 * Registered brokers and controllers.
 *
 * Source: org.apache.kafka.image.ClusterImage.
 */
import { isControllerRegistrationSupported } from '../feature/metadata-version.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import { type BrokerRegistration, brokerToRecord } from '../registration/broker-registration.ts';
import { type ControllerRegistration, controllerToRecord } from '../registration/controller-registration.ts';
import type { ImageWriterOptions } from '../registration/partition-registration.ts';

/** The nodes of the cluster by ID. */
export interface ClusterImage {
  readonly brokers: ReadonlyMap<number, BrokerRegistration>;
  readonly controllers: ReadonlyMap<number, ControllerRegistration>;
}

export const EMPTY_CLUSTER: ClusterImage = { brokers: new Map(), controllers: new Map() };

/** Whether the broker is registered, unfenced and not in controlled shutdown. */
export function isActiveBroker(cluster: ClusterImage, brokerId: number): boolean {
  const broker = cluster.brokers.get(brokerId);
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
}

export function* clusterRecords(cluster: ClusterImage, options: ImageWriterOptions): Generator<MetadataRecord> {
  for (const broker of cluster.brokers.values()) yield brokerToRecord(broker, options);
  if (!isControllerRegistrationSupported(options.metadataVersion)) return;
  for (const controller of cluster.controllers.values()) yield controllerToRecord(controller);
}
