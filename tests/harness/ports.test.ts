import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { freePorts } from './ports.ts';

test('another process gets none of the ports of this one, although nothing listens on them', async () => {
  const own = await freePorts(100);
  // With our process id, the other process tries our blocks first.
  const script = `Object.defineProperty(process, 'pid', { value: ${process.pid} });
    const { freePorts } = await import(${JSON.stringify(import.meta.resolve('./ports.ts'))});
    console.log(JSON.stringify(await freePorts(100)));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script]);
  assert.equal(new Set([...own, ...JSON.parse(stdout)]).size, 200);
});
