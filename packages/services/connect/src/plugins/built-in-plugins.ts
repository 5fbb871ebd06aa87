import { plugins as http } from '@skarab/connect-http';
import { plugins as iceberg } from '@skarab/connect-iceberg';
import { plugins as mirror } from '@skarab/connect-mirror';
import { plugins as standard } from '@skarab/connect-plugins';
import { plugins as postgres } from '@skarab/connect-postgres';
import { plugins as s3 } from '@skarab/connect-s3';
import type { Plugin } from '@skarab/connector';
import manifest from '../../package.json' with { type: 'json' };
import { type CatalogueEntry, describePlugin } from '../core/plugin-catalogue.ts';

export const VERSION = manifest.version;
export const BUILT_IN: readonly Plugin[] = [...standard, ...postgres, ...s3, ...iceberg, ...http, ...mirror];

/** Returns the built-in plugins, followed by `further`. */
export function builtInPlugins(further: readonly Plugin[] = []): CatalogueEntry[] {
  return [...BUILT_IN, ...further].map((plugin) => ({ ...describePlugin(plugin, VERSION), plugin }));
}
