/**
 * The settings of admin clients.
 */
import { consumerSettings } from './consumer-settings.ts';
import type { OptionsOf } from './setting.ts';

const { defaultApiTimeoutMs } = consumerSettings;

export const adminSettings = { defaultApiTimeoutMs };

export type AdminOptions = OptionsOf<typeof adminSettings>;
