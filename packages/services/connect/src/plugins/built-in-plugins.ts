import { plugins as http } from '@skarab/connect-http';
import { plugins as mirror } from '@skarab/connect-mirror';
import { plugins as standard } from '@skarab/connect-plugins';
import { plugins as postgres } from '@skarab/connect-postgres';
import { plugins as s3 } from '@skarab/connect-s3';
import type { Plugin } from '@skarab/connector';
import manifest from '../../package.json' with { type: 'json' };
import { type CatalogueEntry, describePlugin } from '../core/plugin-catalogue.ts';

export const VERSION = manifest.version;

/** Returns the built-in plugins, followed by `further`. */
export function builtInPlugins(further: readonly Plugin[] = []): CatalogueEntry[] {
  const all = [...standard, ...postgres, ...s3, ...http, ...mirror, ...further];
  return all.map((plugin) => ({ ...describePlugin(plugin, VERSION), plugin }));
}
