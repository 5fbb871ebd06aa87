export type { Command } from './command.ts';
export { errorPlace, errorText } from './error-text.ts';
export type { Environment } from './options/environment.ts';
export { type Documented, renderHelp, renderTable } from './options/help.ts';
export { envName, type Options, type OptionValues, parseOptions, parseWithOperands } from './options/options.ts';
export { withoutServiceLinks } from './options/service-links.ts';
export { UsageError } from './options/usage-error.ts';
export type { Dialog, Output, Program, ProgramContext } from './program.ts';
export { Progress } from './progress.ts';
