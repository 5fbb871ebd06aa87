import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GroupHost } from './group-host.ts';
import { GroupScript } from './group-script.ts';

/** Returns a script whose group has a classic member, and a member of the consumer protocol that is about to leave. */
function mixedGroup(): GroupScript {
  // The records of every decision exceed the batch size.
  const host = new GroupHost({ maxBatchBytes: 100 });
  host.elect();
  const script = new GroupScript(host);
  for (const line of ['topics t1:2', 'beat g member=a topics=t1', 'join g instance=i protocols=range:t1'])
    script.run(line);
  return script;
}

function typesBeforeAndAfterLoad(script: GroupScript): (string | undefined)[] {
  const typeOf = (): string | undefined => / g (\w+)/.exec(script.run('list').join())?.[1];
  const before = typeOf();
  script.run('restart');
  return [before, typeOf()];
}

test('state and log agree after a downgrade whose records exceed the batch size (KAFKA-20845)', () => {
  const accepted = mixedGroup();
  accepted.run('beat g member=a epoch=-1');
  assert.deepEqual(typesBeforeAndAfterLoad(accepted), ['classic', 'classic']);

  const rejected = mixedGroup();
  rejected.run('fail-next MESSAGE_TOO_LARGE');
  rejected.run('beat g member=a epoch=-1');
  assert.deepEqual(typesBeforeAndAfterLoad(rejected), ['consumer', 'consumer']);
});
