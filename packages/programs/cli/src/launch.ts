#!/usr/bin/env node
/**
 * Starts the published program with the Node flags of bin/skarab.
 *
 * The flags cannot be in the shebang line, because BusyBox's `env`, which Alpine Linux uses, does not pass arguments
 * on. This file must use syntax that old versions of Node can parse, so that the program can tell their users which
 * version it requires.
 */
import { fileURLToPath } from 'node:url';

const FLAGS = [
  '--disable-warning=ExperimentalWarning',
  '--max-semi-space-size=4',
  '--heap-growing-percent=100',
  '--no-allocation-site-pretenuring',
  '--invocation-count-for-turbofan=500',
];
const isSource = import.meta.url.endsWith('.ts');
const program = new URL(isSource ? './main.ts' : './skarab.mjs', import.meta.url);
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

if (major < 22 || (major === 22 && minor < 15)) {
  process.stderr.write(`skarab needs Node.js 22.15 or later; this is ${process.version}\n`);
  process.exitCode = 1;
} else if (process.platform === 'win32' || process.execve === undefined) {
  // This platform or version has no `execve`. Continue without the flags, which only save memory and CPU time.
  void import(program.href);
} else {
  const args = [...process.execArgv, ...FLAGS, fileURLToPath(program), ...process.argv.slice(2)];
  process.execve(process.execPath, [process.execPath, ...args], process.env as Record<string, string>);
}
