/**
 * Options for a test that needs a platform; it is skipped only elsewhere. If a whole file needs one, give it a comment
 * line that starts with `// Needs Linux` or `// Needs bash`, and the runner leaves it out elsewhere.
 */

/** For tests that read /proc or use other features of Linux. */
export const needsLinux = { skip: process.platform !== 'linux' && 'needs Linux' };

/** For tests that use bash or other features of POSIX. */
export const needsPosix = { skip: process.platform === 'win32' && 'needs POSIX' };
