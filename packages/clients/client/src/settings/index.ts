/** The tables of settings, for the generated documentation. */
export { connectionSettings } from './connection-settings.ts';
export { consumerSettings } from './consumer-settings.ts';
export { producerSettings } from './producer-settings.ts';
export type { SettingTable } from './setting.ts';
