/**
 * Records how a proxy responds to the script: `node record.ts URL`. It needs an empty cluster as that of
 * `../running-gateway.ts`, and its registry.
 */
import { writeFileSync } from 'node:fs';
import { Player } from './player.ts';
import { script } from './script.ts';

const player = await Player.open(process.argv[2] ?? 'http://127.0.0.1:8082');
for (const [part, steps] of Object.entries(script)) {
  let lines = '';
  for (const step of steps) lines += `${JSON.stringify((await player.play(step)).outcome)}\n`;
  writeFileSync(new URL(`recorded/${part}.jsonl`, import.meta.url), lines);
}
