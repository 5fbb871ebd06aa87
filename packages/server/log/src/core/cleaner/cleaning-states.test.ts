import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionError } from '@skarab/base';
import { CleaningStates } from './cleaning-states.ts';

test('a running cleaning is cancelled only once, and its log is free after it has ended', () => {
  const states = new CleaningStates();
  const events: string[] = [];
  states.start('a', () => events.push('cancel a'));
  assert.deepEqual([states.isFree('a'), states.isRunning('a'), states.runningCount], [false, true, 1]);
  assert.throws(() => states.start('a', () => {}), AssertionError);
  states.whenIdle('a', () => events.push('idle a'));
  states.whenIdle('b', () => events.push('idle b'));
  states.cancel('a');
  states.cancel('a');
  states.cancelAll();
  states.cancel('b');
  assert.equal(states.isCancelled('a'), true);
  states.finish('a');
  assert.deepEqual(events, ['idle b', 'cancel a', 'idle a']);
  assert.deepEqual([states.isFree('a'), states.isCancelled('a'), states.runningCount], [true, false, 0]);
  assert.throws(() => states.finish('a'), AssertionError);
});

test('a paused log is free once it was resumed as many times and its cleaning has ended', () => {
  const states = new CleaningStates();
  states.pause('a');
  states.pause('a');
  states.resume('a');
  assert.equal(states.isFree('a'), false);
  states.resume('a');
  assert.equal(states.isFree('a'), true);
  assert.throws(() => states.resume('a'), AssertionError);

  let cancelled = 0;
  states.start('a', () => cancelled++);
  states.pause('a');
  states.resume('a');
  assert.deepEqual([cancelled, states.isFree('a'), states.isRunning('a')], [1, false, true]);
  states.pause('a');
  states.finish('a');
  assert.deepEqual([states.isFree('a'), states.isRunning('a')], [false, false]);
  states.resume('a');
  assert.equal(states.isFree('a'), true);
});
