/**
 * The settings of share consumers: those of consumers that make sense without positions.
 */
import { consumerSettings } from './consumer-settings.ts';
import type { OptionsOf, SettingsOf } from './setting.ts';

const { groupId, clientRack, fetchMinBytes, fetchMaxBytes, fetchMaxWaitMs, checkCrcs, maxPollRecords } =
  consumerSettings;
const { allowAutoTopicCreation, maxPollIntervalMs } = consumerSettings;

export const shareConsumerSettings = {
  groupId,
  clientRack,
  fetchMinBytes,
  fetchMaxBytes,
  fetchMaxWaitMs,
  checkCrcs,
  maxPollRecords,
  allowAutoTopicCreation,
  maxPollIntervalMs,
};

export type ShareConsumerSettings = SettingsOf<typeof shareConsumerSettings>;
export type ShareConsumerOptions = OptionsOf<typeof shareConsumerSettings>;
