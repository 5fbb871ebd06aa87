/** An unpublished entry point that lets the simulator keep a member's state across restarts. */
export { MemoryEngine } from './engines/memory-engine.ts';
export { startWithEngine } from './host/streams.ts';
