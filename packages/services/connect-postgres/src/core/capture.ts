/** The capture configuration of a source task: its settings, table and column filters, and column rules. */
import type { Logger, Properties } from '@skarab/connector';
import { CaptureFilters } from './capture-filters.ts';
import { columnRules } from './column-rules.ts';
import type { SourceSettings } from './settings.ts';

export interface CaptureConfig {
  readonly settings: SourceSettings;
  readonly filters: CaptureFilters;
  readonly effectOn: ReturnType<typeof columnRules>;
  readonly logger: Logger;
}

/**
 * Compiles the filters and column rules.
 *
 * @throws ConfigError
 */
export function createCaptureConfig({
  settings,
  properties,
  logger,
}: {
  settings: SourceSettings;
  properties: Properties;
  logger: Logger;
}): CaptureConfig {
  return { settings, filters: new CaptureFilters(settings), effectOn: columnRules(properties), logger };
}
