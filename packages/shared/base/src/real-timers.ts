/**
 * The global time and timer functions as they were when the first copy of this module was loaded. Test runners can
 * replace the globals with fake timers, which must not freeze a broker in the same process. All bundled copies of this
 * module share the functions, because a test broker loads the client and the registry later.
 */
const { clearInterval, clearTimeout, queueMicrotask, setImmediate, setInterval, setTimeout } = globalThis;
const { now } = Date;
const monotonicNow = performance.now.bind(performance);

const captured = {
  clearInterval,
  clearTimeout,
  queueMicrotask,
  setImmediate,
  setInterval,
  setTimeout,
  now,
  monotonicNow,
} as const;

const SHARED = Symbol.for('skarab.realTimers');
const globals = globalThis as { [SHARED]?: typeof captured };
globals[SHARED] ??= captured;

export const realTimers = globals[SHARED];
