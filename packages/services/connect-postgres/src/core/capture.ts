/** What all parts of a task's core share. */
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

/** Errors: `ConfigError`. */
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
