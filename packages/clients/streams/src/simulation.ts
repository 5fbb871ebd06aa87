/** An unpublished entry point, with which the simulator keeps a member's state across restarts. */
export { MemoryEngine } from './engines/memory-engine.ts';
export { startWithEngine } from './host/streams.ts';
