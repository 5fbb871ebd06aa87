/** Bundles @skarab/client as it is published: one file, whose compiled code is cached for later processes. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '../systems/program.ts';
import { bundler, clientBundleDirectory, clientLoader, clientSource } from '../systems/repository.ts';

export const clientModule = join(clientBundleDirectory, 'index.cjs');

/** The first line of the published bundle. The loader recognizes the bundle by this line. */
const MARK = '"use strict";"skarab";\n';

export async function bundleClient(): Promise<void> {
  const file = join(clientBundleDirectory, 'bundle.js');
  const output = ['--file', file, '--format', 'cjs', '--charset', 'ascii', '--minify'];
  const args = [clientSource, ...output, '--platform', 'node', '--external', '@node-rs/crc32', '--no-codeSplitting'];
  await runCommand({ program: bundler, args });
  writeFileSync(file, MARK + readFileSync(file, 'latin1'), 'latin1');
  copyFileSync(clientLoader, clientModule);
}
