import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_EPOCH_TASKS } from '@skarab/protocol/streams';
import { Timeline } from '../../runtime/timeline.ts';
import { newStreamsMember } from './streams-member.ts';
import { TaskProcesses } from './task-processes.ts';

test('a process runs a standby task until the last of its members has revoked it', () => {
  const processes = new TaskProcesses(new Timeline());
  const assigned = { ...NO_EPOCH_TASKS, standby: new Map([['0', new Set([0])]]) };
  const resident = { ...newStreamsMember('a'), processId: 'p', assigned };
  // A static member has brought the same task from another process.
  const moved = { ...resident, memberId: 'b' };
  processes.update(undefined, resident);
  processes.update(undefined, moved);

  processes.update(moved, { ...moved, assigned: NO_EPOCH_TASKS });
  assert.deepEqual([...processes.standby('0', 0)], ['p']);

  processes.update(resident, undefined);
  assert.deepEqual([...processes.standby('0', 0)], []);
});
