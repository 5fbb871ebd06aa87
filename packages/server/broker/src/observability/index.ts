/** The metrics and health endpoints; loaded on demand. */
export { watchEventLoop } from './event-loop-monitor.ts';
export { observabilityServer } from './observability-server.ts';
export { watchProcess } from './process-metrics.ts';
