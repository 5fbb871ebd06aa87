/** Returns node:crypto, which is loaded on first use because it takes four megabytes of memory. */
export function crypto(): typeof import('node:crypto') {
  return process.getBuiltinModule('node:crypto');
}
