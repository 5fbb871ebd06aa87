/**
 * Compiles regular expressions from clients for V8's linear-time engine, so that no pattern can block the event loop.
 *
 * Like RE2, which Kafka uses, this engine supports neither backreferences nor lookaround. The syntax is that of JavaScript.
 */

let isEnabled = false;

/** Returns an expression that matches whole texts; undefined if `text` is invalid or needs more than linear time. */
export function compileLinearPattern(text: string): RegExp | undefined {
  if (!isEnabled) {
    process.getBuiltinModule('node:v8').setFlagsFromString('--enable-experimental-regexp-engine');
    isEnabled = true;
  }
  try {
    // Compiled without the surrounding group first, which would make an invalid pattern such as `a)(b` valid.
    new RegExp(text, 'l');
    return new RegExp(`^(?:${text})$`, 'l');
  } catch {
    return undefined;
  }
}
