import type { GroupDetails } from '../../src/api/groups.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { changedSettings } from '../shared/difference.tsx';
import { Field, type Values } from '../shared/fields.tsx';

export function DeleteOffsets({ group: { groupId, offsets, operations } }: { readonly group: GroupDetails }) {
  const committed = Map.groupBy(
    offsets.filter(({ offset }) => offset !== undefined),
    ({ topic }) => topic,
  );
  const offsetsIn = (topic = '') =>
    Object.fromEntries((committed.get(topic) ?? []).map(({ partition, offset }) => [`${topic}-${partition}`, offset]));
  const run = async ({ topic }: Values): Promise<string> => {
    const former = committed
      .get(topic!)
      ?.map(({ partition, offset }) => `${partition}:${offset}`)
      .join();
    await request('DELETE', urlOf(['groups', groupId, 'offsets', topic!], { former }));
    return `The offsets in ${topic} were deleted.`;
  };

  return (
    <ActionButton
      label="Delete offsets"
      title={`Delete offsets of ${groupId}`}
      look="danger"
      isAllowed={operations.includes('DELETE') && committed.size > 0}
      run={run}
      diff={({ topic }) => changedSettings(offsetsIn(topic), {})}
      effect="The group forgets its offsets in one topic, to which no member may be subscribed. If it reads that topic again, it starts where its auto.offset.reset says."
    >
      <Field label="Topic" name="topic" options={[...committed.keys()]} />
    </ActionButton>
  );
}
