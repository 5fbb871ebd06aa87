import type { ShownRecord } from '../../src/api/records.ts';
import { shareFailureOf } from '../../src/core/dead-letter.ts';
import { Facts } from '../shared/layout.tsx';
import { linkFact } from '../shared/links.tsx';
import { linkTo } from '../shared/route.ts';

/** Explains a dead letter of a share group, and links to its original. Shows nothing for other records. */
export function ShareFailure({ record: { key, value, headers } }: { readonly record: ShownRecord }) {
  const failure = shareFailureOf((wanted) => headers.findLast(({ name }) => name === wanted)?.value.text);
  if (failure === undefined) return null;
  const { group, topic, partition, offset, deliveryCount, message } = failure;
  const original = linkTo(['topics', topic], {
    from: 'offset',
    at: offset,
    partition,
    record: `${partition}-${offset}`,
  });

  return (
    <section aria-label="Dead letter">
      <Facts
        facts={{
          'Failed in': linkFact('groups', [group]),
          Original: (
            <a href={original}>
              {topic}, partition {partition}, offset {offset}
            </a>
          ),
          Deliveries: deliveryCount,
          Reason: message,
        }}
      />
      {key.format === 'null' && value.format === 'null' && (
        <p class="quiet">This dead letter has no copy of the key and value. Open the original to see them.</p>
      )}
    </section>
  );
}
