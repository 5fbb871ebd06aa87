import { diffLines } from 'diff';
import { useMemo } from 'preact/hooks';
import type { SchemaVersion, SubjectDetails } from '../../src/api/services.ts';
import { urlOf } from '../shared/api.ts';
import { Field } from '../shared/fields.tsx';
import { words } from '../shared/format.ts';
import { indented, Json } from '../shared/json.tsx';
import { Code, Facts, Heading } from '../shared/layout.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { currentRoute, linkWith, navigate } from '../shared/route.ts';
import { WhenLoaded } from '../shared/states.tsx';

const DIFF_TIMEOUT_MS = 1000;

const isJson = ({ schemaType }: SchemaVersion): boolean => schemaType !== 'PROTOBUF';
const textOf = (version: SchemaVersion): string =>
  `${(isJson(version) ? indented(version.schema) : version.schema).trimEnd()}\n`;

function Difference({ from, to }: { readonly from: SchemaVersion; readonly to: SchemaVersion }) {
  const parts = useMemo(() => diffLines(textOf(from), textOf(to), { timeout: DIFF_TIMEOUT_MS }), [from, to]);
  if (parts === undefined) return <p>These versions differ too much to be compared. Look at each on its own.</p>;
  return (
    <Code>
      {parts.map(({ added, removed, value }, index) => {
        const [Tag, sign] = added
          ? (['ins', '+'] as const)
          : removed
            ? (['del', '-'] as const)
            : (['span', ' '] as const);
        return <Tag key={index}>{value.replace(/^(?=.*\n)/gm, `${sign} `)}</Tag>;
      })}
    </Code>
  );
}

function Versions({ details: { subject, versions, compatibility } }: { readonly details: SubjectDetails }) {
  const { version = String(versions.at(-1)), compare = '' } = currentRoute().query;
  const urlFor = (number: string) => (number ? urlOf(['subjects', subject, 'versions', number]) : undefined);
  const [shown, other] = [
    useLoaded<SchemaVersion>(urlFor(version), ONCE),
    useLoaded<SchemaVersion>(urlFor(compare), ONCE),
  ];
  const options = Object.fromEntries(versions.map((number) => [number, `Version ${number}`]));

  return (
    <>
      <Facts
        facts={{
          Type: shown.data?.schemaType,
          'Schema ID': shown.data?.id,
          Versions: versions.length,
          Compatibility: words(compatibility),
        }}
      />
      <div class="search">
        <Field
          label="Show"
          name="version"
          options={options}
          initial={version}
          onInput={(version) => navigate(linkWith({ version }))}
        />
        {versions.length > 1 && (
          <Field
            label="Differences from"
            name="compare"
            options={{ ...options, '': 'No version' }}
            initial={compare}
            onInput={(compare) => navigate(linkWith({ version, compare }))}
          />
        )}
      </div>
      <WhenLoaded loaded={shown}>
        {(to) =>
          compare ? (
            <WhenLoaded loaded={other}>{(from) => <Difference from={from} to={to} />}</WhenLoaded>
          ) : (
            <Code>{isJson(to) ? <Json text={to.schema} /> : to.schema}</Code>
          )
        }
      </WhenLoaded>
    </>
  );
}

export function Subject({ name }: { readonly name: string }) {
  const loaded = useLoaded<SubjectDetails>(urlOf(['subjects', name]), 30_000);
  return (
    <>
      <Heading parent="Schemas" title={name} />
      <WhenLoaded loaded={loaded}>{(details) => <Versions details={details} />}</WhenLoaded>
    </>
  );
}
