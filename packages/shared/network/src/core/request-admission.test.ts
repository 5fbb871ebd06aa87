import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, systemClock } from '@skarab/base';
import { LONG_TURN_BYTES, RequestAdmission, SHORT_TURN_BYTES, SHORT_TURNS_MS } from './request-admission.ts';

/** Connections that always have another request. */
class Flood {
  nowMs = 0;
  readonly turns: RequestAdmission;
  readonly #soon: (() => void)[] = [];
  readonly #started: string[] = [];

  constructor() {
    const clock: Clock = { ...systemClock, monotonicMs: () => this.nowMs, soon: (next) => this.#soon.push(next) };
    this.turns = new RequestAdmission(clock);
  }

  /** Returns the connection's `onTurn`. */
  connect(name: string, requestBytes: number): () => void {
    const pump = (): void => {
      while (this.turns.take(requestBytes, pump)) this.#started.push(name);
    };
    pump();
    return pump;
  }

  /** Returns who has started requests in this turn. */
  endTurn(): string {
    const started = this.#started.splice(0).join('');
    for (const next of this.#soon.splice(0)) next();
    return started;
  }
}

test('busy connections get one turn after the other, also with requests that are larger than a turn', () => {
  const flood = new Flood();
  flood.connect('a', LONG_TURN_BYTES / 2);
  flood.connect('b', LONG_TURN_BYTES * 5);
  flood.turns.stopWaiting(flood.connect('closed', 1));
  flood.connect('c', LONG_TURN_BYTES / 2);
  const started = Array.from({ length: 6 }, () => flood.endTurn());
  assert.deepEqual(started, ['aa', 'aa', 'b', 'cc', 'aa', 'b']);
});

test('turns are short for a while after the request of a small client', () => {
  const flood = new Flood();
  flood.turns.onSmallClient(0);
  flood.connect('a', SHORT_TURN_BYTES);
  flood.nowMs = SHORT_TURNS_MS - 1;
  assert.equal(flood.endTurn(), 'a');
  flood.nowMs = SHORT_TURNS_MS;
  assert.equal(flood.endTurn(), 'a');
  assert.equal(flood.endTurn().length, LONG_TURN_BYTES / SHORT_TURN_BYTES);
});
