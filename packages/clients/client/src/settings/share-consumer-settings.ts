/**
 * The settings of share consumers. They are a subset of the consumer settings, without the settings for offsets and
 * positions.
 */

import type { OptionsOf, SettingsOf } from '@skarab/config/settings';
import { consumerSettings } from './consumer-settings.ts';

const { groupId, clientRack, fetchMinBytes, fetchMaxBytes, fetchMaxWaitMs, checkCrcs, maxPollRecords } =
  consumerSettings;
const { allowAutoTopicCreation, maxPollIntervalMs } = consumerSettings;

export const shareConsumerSettings = {
  /** The share group to join. */
  groupId,
  /** The rack of this consumer, which it reports to the group's coordinator. */
  clientRack,
  /** How many bytes a broker collects before it responds to a fetch, for at most `fetchMaxWaitMs`. */
  fetchMinBytes,
  /** The maximum size of a fetch response in bytes. The limit is exceeded if the first batch alone is larger. */
  fetchMaxBytes,
  /** How long a broker may wait for `fetchMinBytes`. */
  fetchMaxWaitMs,
  /** Whether the checksum of each batch is verified. */
  checkCrcs,
  /** How many records a fetch asks for. Brokers may return more records in order to complete a batch. */
  maxPollRecords,
  /** Whether brokers may create a topic when this consumer subscribes to it. */
  allowAutoTopicCreation,
  /** How long the application may work on a record before the consumer reports a stall. */
  maxPollIntervalMs,
};

export type ShareConsumerSettings = SettingsOf<typeof shareConsumerSettings>;
export type ShareConsumerOptions = OptionsOf<typeof shareConsumerSettings>;
