import { useEffect, useState } from 'preact/hooks';
import type { CompatibilityResult, NewSchema, SchemaVersion } from '../../src/api/services.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, toRequestError, urlOf } from '../shared/api.ts';
import { Field, parseSettings, type Values, valuesOf } from '../shared/fields.tsx';
import { Icon } from '../shared/icon.tsx';
import { indented } from '../shared/json.tsx';
import { linkTo, navigate } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';
import { Alert } from '../shared/states.tsx';

const TYPES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };
const TYPING_MS = 400;

export const isJson = ({ schemaType }: NewSchema): boolean => schemaType !== 'PROTOBUF';
export const textOf = (version: NewSchema): string =>
  `${(isJson(version) ? indented(version.schema) : version.schema).trimEnd()}\n`;

const referencesOf = ({ references = [] }: NewSchema): string =>
  references.map(({ name, subject, version }) => `${name}=${subject}:${version}\n`).join('');

/** @throws Error */
function schemaOf({ schemaType = 'AVRO', schema = '', references }: Values): NewSchema {
  const parsed = Object.entries(parseSettings(references)).map(([name, target]) => {
    const [, subject, version] = /^(.+):(\d+)$/.exec(target) ?? [];
    if (subject === undefined) throw new Error(`Write the reference ${name} as ${name}=subject:version.`);
    return { name, subject, version: Number(version) };
  });
  return { schemaType, schema, references: parsed };
}

const check = (values: Values, signal: AbortSignal) =>
  request<CompatibilityResult>(
    'POST',
    urlOf(['subjects', values['subject']!, 'compatibility']),
    schemaOf(values),
    signal,
  );

/** Shows the registry's verdict on what the user has typed. */
function Verdict({ values }: { readonly values: Values }) {
  const [state, setState] = useState<{ values?: Values; result?: CompatibilityResult }>({});
  useEffect(() => {
    const stop = new AbortController();
    const load = async (): Promise<void> => setState({ values, result: await check(values, stop.signal) });
    const fail = (error: unknown) =>
      stop.signal.aborted ||
      setState({ values, result: { isCompatible: false, messages: [toRequestError(error).message] } });
    const timer = setTimeout(() => void load().catch(fail), TYPING_MS);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [values]);

  const result = state.values === values ? state.result : undefined;
  if (result?.isCompatible === false)
    return <Alert failure={{ message: 'The check has failed.', advice: result.messages.join(' ') }} />;
  return (
    <p class="progress" role="status">
      <Icon name={result ? 'good' : 'pending'} />
      {result ? 'The schema is compatible.' : 'Checking the compatibility…'}
    </p>
  );
}

function Fields({ subject, ...given }: Props) {
  // A version that appears meanwhile must not replace what the user has typed.
  const [latest] = useState(given.latest);
  const [values, setValues] = useState<Values>();
  const onInput = ({ target }: Event) => setValues(valuesOf((target as HTMLInputElement).form!));
  return (
    <div class="stack" onInput={onInput}>
      <div class="columns">
        {subject === undefined ? (
          <Field label="Subject" name="subject" placeholder="orders-value" isRequired />
        ) : (
          <input type="hidden" name="subject" value={subject} />
        )}
        <Field label="Type" name="schemaType" options={TYPES} initial={latest?.schemaType} />
      </div>
      <Field label="Schema" name="schema" type="lines" initial={latest && textOf(latest)} isRequired />
      {values?.['subject'] && values['schema'] && <Verdict values={values} />}
      <Field
        label="References"
        name="references"
        type="lines"
        initial={latest && referencesOf(latest)}
        hint="The schemas that it imports: one name=subject:version on each line."
      />
    </div>
  );
}

interface Props {
  /** Both are undefined for a new subject. */
  readonly subject?: string | undefined;
  readonly latest?: SchemaVersion | undefined;
}

export function Register({ subject, latest }: Props) {
  const run = async (values: Values): Promise<string> => {
    const name = values['subject']!;
    const body = { ...schemaOf(values), after: latest?.version ?? 0 };
    const { version } = await request<SchemaVersion>('POST', urlOf(['subjects', name, 'versions']), body);
    navigate(linkTo(['schemas', name], { version }));
    return `The schema is version ${version} of ${name}.`;
  };
  const diff = (values: Values) => {
    const [before, after] = [latest!, schemaOf(values)].map((one) => textOf(one) + referencesOf(one));
    return { before: before!, after: after! };
  };

  return (
    <ActionButton
      label={latest ? 'Register version' : 'Register schema'}
      title={latest ? `Register a new version of ${subject}` : 'Register the schema of a new subject'}
      look="primary"
      isWide
      isAllowed={useClusterPermission('ALTER')}
      run={run}
      diff={latest && diff}
      effect="The registry checks the schema while you type. Producers that use the subject’s latest version will then write with it."
    >
      <Fields subject={subject} latest={latest} />
    </ActionButton>
  );
}
