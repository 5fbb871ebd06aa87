/**
 * The global time and timer functions as they were when this module was loaded. Test runners can replace the globals, which must not freeze a broker
 * in the same process.
 */
const { clearInterval, clearTimeout, queueMicrotask, setImmediate, setInterval, setTimeout } = globalThis;
const { now } = Date;
const monotonicNow = performance.now.bind(performance);

export const realTimers = {
  clearInterval,
  clearTimeout,
  queueMicrotask,
  setImmediate,
  setInterval,
  setTimeout,
  now,
  monotonicNow,
} as const;
