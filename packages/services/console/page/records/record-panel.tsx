import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Produced, ShownRecord } from '../../src/api/records.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { changeUrlOf, request, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { time } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { Marked } from '../shared/json.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { currentRoute, linkWith, navigate } from '../shared/route.ts';
import { WhenLoaded } from '../shared/states.tsx';
import { FormatTag, placeholderFor, searchedText } from './field-text.tsx';
import { FieldView } from './field-view.tsx';
import { sentText } from './produce.tsx';
import { ShareFailure } from './share-failure.tsx';
import { TRANSACTION_TEXTS, TransactionBadge } from './transaction-badge.tsx';

const closed = (): string => linkWith({ record: undefined });

/** The side panel that shows one whole record. `place` is `PARTITION-OFFSET`. */
export function RecordPanel({ topic, place }: { readonly topic: TopicDetails; readonly place: string }) {
  const [partition = '', offset = ''] = place.split('-');
  const path = ['topics', topic.name, 'records', partition, offset];
  const { keyFormat, valueFormat, text } = currentRoute().query;
  const loaded = useLoaded<ShownRecord>(urlOf(path, { keyFormat, valueFormat }), ONCE);
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement;
    panel.current!.focus();
    return () => opener.focus({ preventScroll: true });
  }, [place]);

  const record = loaded.isStale ? undefined : loaded.data;
  // Memoize the content, because a live view renders five times a second and a record can be large.
  const content = useMemo(() => record && <Content record={record} path={path} />, [record, text]);
  const warning = record?.transaction && TRANSACTION_TEXTS[record.transaction];
  const resend = async ({ to }: Values) =>
    sentText(
      await request<Produced>('POST', changeUrlOf(topic, 'records', partition, offset, 'resend'), {
        to,
        uncommitted: warning !== undefined,
      }),
    );
  const onKeyDown = ({ key, target }: KeyboardEvent) =>
    key === 'Escape' && !(target as Element).closest('dialog') && navigate(closed());

  return (
    <section ref={panel} class="card panel stack" aria-label="Record" tabIndex={-1} onKeyDown={onKeyDown}>
      <div class="toolbar">
        <h2>
          Partition {partition}, offset {offset}
        </h2>
        <div class="actions">
          <ActionButton
            label="Send again"
            title="Send this record again"
            run={resend}
            effect="A copy with the same key, value and headers is appended to the topic. Its consumers will process it."
          >
            {warning && <p class="warning-text">{warning} The copy will count as committed.</p>}
            <Field label="Topic" name="to" initial={topic.name} isRequired />
          </ActionButton>
          <a class="button" href={closed()} aria-label="Close the record">
            <Icon name="close" />
          </a>
        </div>
      </div>
      <WhenLoaded loaded={{ ...loaded, data: record }}>{() => content}</WhenLoaded>
    </section>
  );
}

interface ContentProps {
  readonly record: ShownRecord;
  readonly path: readonly string[];
}

const Content = ({ record, record: { timestamp, transaction, key, value, headers }, path }: ContentProps) => (
  <>
    {transaction && (
      <p>
        <TransactionBadge record={record} />
        {TRANSACTION_TEXTS[transaction]} Consumers with read_committed do not get it.
      </p>
    )}
    <small>
      {time(timestamp)} local time · timestamp {timestamp}
    </small>
    <ShareFailure record={record} />
    <FieldView title="Key" field={key} url={urlOf([...path, 'key'])} />
    <FieldView title="Value" field={value} url={urlOf([...path, 'value'])} />
    <section aria-label="Headers">
      <div class="toolbar">
        <h3>Headers</h3>
        {headers.length === 0 && <small>None</small>}
      </div>
      {headers.length > 0 && (
        <dl class="code headers">
          {headers.map(({ name, value }, index) => (
            <div key={index}>
              <dt>{name}</dt>
              <dd>
                <FormatTag field={value} />
                {placeholderFor(value) ?? <Marked text={value.text} marked={searchedText()} />}
              </dd>
            </div>
          ))}
        </dl>
      )}
    </section>
  </>
);
