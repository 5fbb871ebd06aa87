/**
 * Decides the first records that a controller writes when it becomes active. In a new cluster, these are the bootstrap
 * records. If a metadata transaction is open, the controller writes a record that aborts it.
 *
 * Source: org.apache.kafka.controller.ActivationRecordsGenerator; KIP-868.
 */
import { StateError } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import { newAbortTransactionRecord, newBeginTransactionRecord, newEndTransactionRecord } from '@skarab/protocol';
import { type BootstrapMetadata, bootstrapLevel, NO_BOOTSTRAP_RECORDS } from '../bootstrap/bootstrap-metadata.ts';
import { ELR_VERSION_FEATURE } from '../feature/feature.ts';
import { isMetadataTransactionSupported, metadataVersionName } from '../feature/metadata-version.ts';
import { configRecord } from '../image/configurations-image.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import type { ControllerState } from './controller-state.ts';
import { type Decision, decide, decideAtomically } from './decision.ts';

const MIN_IN_SYNC_REPLICAS = 'min.insync.replicas';

/**
 * Returns the records to write. The decision's response is the message that JVM Kafka logs on activation.
 *
 * @throws StateError for an open transaction that cannot be aborted.
 * @throws StateError if the log is empty and there are no bootstrap records.
 */
export function activationRecords(
  state: ControllerState,
  bootstrap: BootstrapMetadata | null,
  defaultMinIsr: string,
): Decision<string> {
  const { metadataVersion } = state.image.features;
  const isOpen = state.transactionStartOffset !== -1;
  const level = metadataVersion ?? bootstrap?.metadataVersion;
  if (level === undefined) throw new StateError(`The metadata log is empty, and ${NO_BOOTSTRAP_RECORDS}`);
  if (isOpen && !isMetadataTransactionSupported(level)) {
    throw new StateError(
      `A metadata transaction began at offset ${state.transactionStartOffset}, but the metadata.version does not support transactions`,
    );
  }
  if (metadataVersion === null) return bootstrapRecords(bootstrap!, isOpen, defaultMinIsr);
  if (!isOpen) return decideAtomically([], 'Performing controller activation.');
  return decideAtomically(
    [abortRecord()],
    `Performing controller activation. Aborting in-progress metadata transaction at offset ${state.transactionStartOffset}.`,
  );
}

function bootstrapRecords(bootstrap: BootstrapMetadata, isOpen: boolean, defaultMinIsr: string): Decision<string> {
  const { records, metadataVersion, source } = bootstrap;
  const message =
    `Performing controller activation. The metadata log appears to be empty. Appending ${records.length} bootstrap record(s) ` +
    `at metadata.version ${metadataVersionName(metadataVersion)} from bootstrap source '${source}'.`;

  // Eligible leader replicas require a cluster-wide min.insync.replicas, instead of a separate value in each node's
  // properties file.
  const isElr = bootstrapLevel(records, ELR_VERSION_FEATURE) > 0;
  const cluster = { type: ConfigResourceType.BROKER, name: '' } as const;
  const all = isElr ? [...records, configRecord(cluster, MIN_IN_SYNC_REPLICAS, defaultMinIsr)] : records;
  if (!isMetadataTransactionSupported(metadataVersion)) return decideAtomically(all, message);

  const begin = newBeginTransactionRecord({ name: 'Bootstrap records' });
  return decide(
    [
      ...(isOpen ? [abortRecord()] : []),
      { type: 'BeginTransactionRecord', version: 0, data: begin },
      ...all,
      { type: 'EndTransactionRecord', version: 0, data: newEndTransactionRecord() },
    ],
    message,
  );
}

function abortRecord(): MetadataRecord {
  const data = newAbortTransactionRecord({ reason: 'Controller failover' });
  return { type: 'AbortTransactionRecord', version: 0, data };
}
