/** The capture configuration of a source task: its settings, table and column filters, and column rules. */
import type { Logger, Properties } from '@skarab/connector';
import { columnRules } from './column-rules.ts';
import { Selection } from './selection.ts';
import type { SourceSettings } from './settings.ts';

export interface Capture {
  readonly settings: SourceSettings;
  readonly selection: Selection;
  readonly effectOn: ReturnType<typeof columnRules>;
  readonly logger: Logger;
}

/** Compiles the filters and column rules. Errors: `ConfigError`. */
export function captureOf({
  settings,
  properties,
  logger,
}: {
  settings: SourceSettings;
  properties: Properties;
  logger: Logger;
}): Capture {
  return { settings, selection: new Selection(settings), effectOn: columnRules(properties), logger };
}
