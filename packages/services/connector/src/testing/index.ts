export { type KitOptions, pluginContext, validateConnector } from './contexts.ts';
export { SinkRun, type TestRecord } from './sink-run.ts';
export { SourceRun, type SourceRunOptions } from './source-run.ts';
