/**
 * The settings of admin clients.
 */

import type { OptionsOf } from '@skarab/config/settings';
import { consumerSettings } from './consumer-settings.ts';

const { defaultApiTimeoutMs } = consumerSettings;

export const adminSettings = {
  /** How long a call may take, including its retries, unless it has its own `timeoutMs`. */
  defaultApiTimeoutMs,
};

export type AdminOptions = OptionsOf<typeof adminSettings>;
